// The card of the backups: whether they are in order, what can be restored, and the buttons that make and verify them.
function backupCard(view) {
  const problems = problemLines(view, "backups", "backup-gap");
  if (!view.backups && !view.backupsConfigured && problems.length === 0) {
    return ["warning", "Not backed up", "No backups are configured, so deleted data cannot be restored.",
      withCode("Add ", "backup:", " to ", "agent.yaml", " on every node.")];
  }
  if (awaitsData(view) && problems.length === 0) return ["unknown", "Nothing to back up yet", "Backups begin when the copy is complete."];
  const { copied, archivedUntil, proof, failedProof, stored } = view.backups ?? {}, verified = proof?.holds && proof.tables > 0;
  const failed = failedProof && !(Date.parse(proof?.begun) > Date.parse(failedProof.at));
  const isTold = failed && problems.some(line => line.textContent.includes(failedProof.why));
  const [tone, answer] = proof && !proof.holds ? ["critical", "The verification failed"]
    : problems.length ? ["warning", "Backups need attention"]
    : !copied ? ["warning", "No base copy yet"]
    : failed ? ["warning", "The last verification had no result"]
    : verified ? ["ok", "Backed up and verified"] : ["unknown", "Backed up, not verified yet"];
  const cost = stored?.monthlyCents >= 0 ? `; about $${Math.max(1, Math.round(stored.monthlyCents / 100))} a month` : "";
  const periods = periodLines(view);
  return [tone, answer, ...problems,
    failed && !isTold && make("p", "problem warning", `${failedProof.node}, ${agoWords(failedProof.at)}: ${failedProof.why}`),
    ...periods,
    archivedUntil && periods.length === 0 && `Commits are archived until ${moment(new Date(archivedUntil))}.`,
    copied && `The newest base copy began ${agoWords(copied)}.`,
    proof && `A test restore ran ${agoWords(proof.begun)}, in ${span(proof.seconds)}.`,
    verified && `${plural(proof.tables, "table was", "tables were")} equal${proof.percent >= 0 ? `: ${proof.percent} % of the data` : ""}.`,
    stored && `${size(stored.bytes + (stored.oldVersionBytes ?? 0))} stored${cost}.`,
    ...inOrder(view).filter(m => m.backupWork)
      .map(m => `${m.name} is ${m.backupWork.kind === "copy" ? "making a copy" : "verifying"} now.`)];
}

// The survey is some minutes old. Its last period has grown with the archive since, unless the log has got a gap.
function periodLines(view) {
  const { restorable, archivedUntil } = view.backups ?? {}, periods = restorable?.periods ?? [];
  const grows = restorable?.isOpen && archivedUntil && problemLines(view, "backup-gap").length === 0;
  return periods.map(({ from, until }, index) => {
    const end = Math.max(Date.parse(until), grows && index === periods.length - 1 ? Date.parse(archivedUntil) : 0);
    const start = Math.min(end, Math.ceil(Date.parse(from) / 1000) * 1000);
    const [first, last] = [new Date(start), new Date(end)], today = isToday(last) && !isToday(first) ? " today" : "";
    return `Every moment from ${moment(first)} to ${moment(last)}${today} can be restored.`;
  }).reverse();
}

// The text above changes each second. These elements stay, so that a click and the keyboard's place survive that.
function drawBackups(view) {
  drawCard("backups", backupCard(view), byId("backups-state"));
  const { copies = [], copyCount = 0 } = view.backups?.restorable ?? {};
  byId("copies").hidden = copyCount === 0;
  text("copies-head", plural(copyCount, "base copy", "base copies"));
  show(byId("copies-list"), [...copies.map(copy => withCode(`${moment(new Date(copy.ended))} `, copy.id)).reverse(),
    ...copyCount > copies.length ? [withCode("The older ones: ", "mysqlha backup list")] : []]);
  byId("backups-work").hidden = !view.backups || awaitsData(view);
  const works = backupWorks(view, backupSource(view));
  byId("backup-now").disabled = works.length < 1;
  byId("backup-verify").disabled = works.length < 2;
}

// An idle healthy follower, else a busy one, else the leader. Those with high numbers are less likely to lead next.
function backupSource(view) {
  const followers = view.members.filter(m => m.role === "follower" && m.health === "ok" && m.id !== view.leader)
    .sort((a, b) => Boolean(a.backupWork) - Boolean(b.backupWork) || b.number - a.number);
  return followers[0] ?? leaderOf(view);
}

// A copy, and a verification if this member can make one.
function backupWorks(view, m) {
  if (!view.backups || !m || m.mysqld !== "running" || isGone(m)) return [];
  const path = `/v1/members/${m.id}`, later = ["ok", "The request returns when the work starts. The result appears under Backups."];
  const copy = {
    name: "Back up now", more: "a base copy of its data", verb: "Make a base copy",
    tells: () => [["ok", `The data of ${called(m)} is copied. Clients are unaffected.`], later],
    act: seenEpoch => ask("POST", `${path}/backup`, { seenEpoch }),
  };
  return m.id === view.leader && !isAlone(view) ? [copy] : [copy, {
    name: "Verify the backups", more: "against its data", verb: "Verify the backups",
    tells: () => [["ok", `The newest backup is restored beside ${called(m)}, and all tables are compared.`], later],
    act: seenEpoch => ask("POST", `${path}/backups/verify`, { seenEpoch }),
  }];
}

function startBackups() {
  ["backup-now", "backup-verify"].forEach((id, index) => byId(id).addEventListener("click", () => {
    const work = backupWorks(lastView, backupSource(lastView))[index];
    if (work) openDialog({ head: work.name, verb: work.verb, sentences: work.tells, act: work.act });
  }));
}
