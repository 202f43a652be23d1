// The dialogs of the actions: each says what it does to which node, and sends the request.
function openSwitchover(to) {
  let target = to;
  const view = lastView;
  const field = make("fieldset", "choice");
  field.append(make("legend", "", "New leader"));
  const choices = [[null, "the best follower", bestWords(view)], ...inOrder(view).filter(m => m.voter && m.id !== view.leader)
    .map(m => [m.id, called(m), standingWords(view, m)])];
  for (const [id, name, more] of choices) {
    const line = make("label"), radio = make("input");
    radio.type = "radio";
    radio.name = "target";
    radio.checked = id === target;
    radio.addEventListener("change", () => {
      target = id;
      drawDialog(lastView);
      checkAction();
    });
    const words = make("span", "", name);
    words.append(make("small", "", more));
    line.append(radio, words);
    field.append(line);
  }
  const time = make("label", "typed"), picker = make("input");
  picker.type = "datetime-local";
  picker.id = "plan-at";
  time.append(make("span", "", `Start time in ${Intl.DateTimeFormat().resolvedOptions().timeZone}; empty: now`), picker);
  picker.addEventListener("change", () => {
    text("dialog-do", picker.value ? "Plan the switchover" : "Switch over");
    drawDialog(lastView);
    checkAction();
  });
  const both = make("div");
  both.append(field, time);
  const at = () => picker.value ? new Date(picker.value) : null;
  const body = (seenEpoch, dryRun) => ({ to: target, seenEpoch, dryRun, ...at() ? { at: at().toISOString() } : {} });
  openDialog({
    head: "Switch over", verb: "Switch over", extra: both, sentences: now => switchoverSentences(now, target, at()),
    ready: () => !picker.validity.badInput, // half a time is not "now"
    check: seenEpoch => ask("POST", "/v1/switchover", body(seenEpoch, true)),
    act: seenEpoch => ask("POST", "/v1/switchover", body(seenEpoch, false)),
  });
}

function bestWords(view) {
  const next = view.explanation?.next;
  return next ? `currently ${nameOf(view, next)}` : "chosen when the switchover starts";
}

// How it is now: what it would lack if the leader were lost is no matter where the leader waits for it.
function standingWords(view, m) {
  const known = view.explanation?.members.find(e => e.id === m.id);
  if (known?.rank === 1) return "first in line";
  if (known?.rank > 1) return `number ${known.rank} in line`;
  if (m.role === "follower" && m.receiverRunning && m.applierRunning) return "follows";
  return [...m.problems, ...known?.reasons ?? []].map(r => r.text)[0] ?? m.health;
}

function switchoverSentences(view, target, at) {
  const leader = leaderOf(view), next = target && memberOf(view, target);
  if (!leader) return [["warning", "There is no leader."]];
  const best = memberOf(view, view.explanation?.next), found = [];
  const who = next ? `${called(next)} will lead` : `The best follower will lead${best ? `, which is ${called(best)} now` : ""}`;
  if (at) {
    const exact = at.toLocaleString(undefined, { dateStyle: "medium", timeStyle: "short" });
    found.push(["ok", `Not before ${exact}; until then it can be cancelled.`]);
  }
  found.push(["ok", `${who}; ${called(leader)} becomes its follower.`]);
  found.push(["ok", "Writers are held for about 0.05 s; no commit is lost."]);
  const through = view.proxy?.readWrite.clients ?? 0;
  const clients = through ? ` (${plural(through, "connection", "connections")} through this node)` : "";
  const sessions = view.proxy?.sessions;
  if (sessions) {
    const except = sessions.pinned ? `, except ${sessions.pinned} through this node whose state cannot move` : "";
    found.push([except ? "warning" : "ok", `Connections on port ${sessions.port} stay open${except}.`]);
  }
  const others = sessions ? "Other read-write" : "Read-write";
  found.push(["warning", `${others} connections to ${leader.name} are closed once${clients}; clients must reconnect.`]);
  if (view.paused) found.push(["warning", "Failover stays paused."]);
  return found;
}

function openPause(paused) {
  const sentences = view => {
    const leader = leaderOf(view), who = leader ? called(leader) : "the leader";
    return paused
      ? [["warning", `If ${who} is lost, no node takes over: writes stop until an operator acts.`],
        ["ok", "Clients, commits and replication are unaffected. Manual operations still run."],
        ["warning", "Planned switchovers, membership changes and automatic clones are suspended."],
        ["warning", "Failover stays paused until an operator resumes it."]]
      : [["ok", "A lost leader is replaced automatically again."],
        ["warning", leader ? "Nothing else changes now." : "There is no leader: an election may start immediately."]];
  };
  openDialog({
    head: paused ? "Pause automatic failover" : "Resume automatic failover", verb: paused ? "Pause failover" : "Resume failover", sentences,
    act: seenEpoch => ask(paused ? "PUT" : "DELETE", "/v1/pause", { seenEpoch }),
  });
}

function openCancel() {
  openDialog({
    head: "Cancel the switchover", verb: "Cancel the switchover",
    sentences: view => {
      const leader = leaderOf(view);
      const what = view.switchover ? `The switchover to ${view.switchover}, which is under way,`
        : view.plan ? `${begun(view.plan.what)}, which is planned,` : "";
      return what ? [["ok", `${what} is cancelled${leader ? `; ${called(leader)} remains leader` : ""}.`],
        ...view.switchover ? [["warning", "Cancelling is refused if the leader has already stepped down."]] : []]
        : [["warning", "No switchover is planned or under way any more."]];
    },
    act: seenEpoch => ask("DELETE", "/v1/switchover", { seenEpoch }),
  });
}

function openReinit(id) {
  const m = memberOf(lastView, id), line = make("label", "typed"), input = make("input");
  input.id = "typed-name";
  input.autocomplete = "off";
  input.spellcheck = false;
  line.append(make("span", "", `Type ${m.name} to confirm`), input);
  input.addEventListener("input", readyAction);
  openDialog({
    head: `Reinit ${m.name}`, verb: `Delete the data of ${m.name}`, extra: line, ready: () => input.value.trim() === m.name,
    sentences: view => reinitSentences(view, memberOf(view, id) ?? m),
    act: seenEpoch => ask("POST", `/v1/members/${id}/reinit`, { seenEpoch }),
  });
}

function reinitSentences(view, m) {
  const leader = leaderOf(view);
  const found = [["critical", `All data of ${called(m)} is deleted and cloned again from another member.`]];
  found.push(["warning", `Readers on ${m.name} are disconnected; until it rejoins, it serves no clients and sends no acks.`]);
  if (m.acker) {
    const rest = ackersOf(view).filter(a => a.id !== m.id && a.receiverRunning), names = listed(rest.map(a => a.name));
    const spare = rest.length - view.acksNeeded;
    const what = spare < 0 ? "writes wait" : spare === 0 ? "if one more is lost, writes wait" : "writes continue if one more is lost";
    found.push([spare > 0 ? "ok" : spare === 0 ? "warning" : "critical",
      `Meanwhile ${names || "no node"} can acknowledge commits, and each needs ${view.acksNeeded}: ${what}.`]);
  }
  if (leader) found.push(["ok", `${called(leader)} remains leader; no commit is lost.`]);
  return found;
}
