// What a server is busy with: asked only when a person wants to know it, for it costs the server a moment.
let pickedNode = null; // null: the leader, whichever node that is
let shownNode = null;

function drawLoadChoice(view) {
  const able = inOrder(view).filter(m => isOfCluster(m) && m.mysqld === "running");
  const choice = byId("load-node");
  show(choice, able.map(m => {
    const option = make("option", "", m.id === view.leader ? `${m.name} (leader)` : m.name);
    option.value = m.id;
    return option;
  }));
  const id = [pickedNode, view.leader, choice.value, able[0]?.id].find(wanted => able.some(m => m.id === wanted)) ?? "";
  if (choice.value !== id) choice.value = id;
  if (shownNode !== id) hideLoad();
  byId("load-ask").disabled = byId("slow-ask").disabled = able.length === 0;
}

function pickNode() {
  const id = byId("load-node").value;
  pickedNode = id === lastView.leader ? null : id;
  drawLoadChoice(lastView);
}

async function askLoad(id) {
  const said = await ask("POST", `/v1/members/${id}/queries`, { by: "total", most: 10 });
  if (said.outcome === "done" && said.load) drawLoad(id, said.load);
  return said;
}

async function askSlowLog(id) {
  const said = await ask("POST", `/v1/members/${id}/slow-log`, { most: 20 });
  if (said.outcome === "done" && said.slowLog) drawSlowLog(id, said.slowLog);
  return said;
}

async function openLoad(what, shows, request) {
  const id = byId("load-node").value, m = memberOf(lastView, id);
  if (!m) return;
  const said = lineIsSafe && token() ? await request(id) : { outcome: "token" };
  if (said.outcome === "done") return;
  openDialog({
    head: `${what} on ${m.name}`, verb: "Show", sentences: () => [["ok", `This is read-only and ${shows}.`]],
    act: () => request(id),
  });
}

function hideLoad() {
  shownNode = null;
  byId("load").hidden = byId("slow").hidden = true;
  byId("slow-entries").replaceChildren();
}

function statementLine(about, statement) {
  const line = make("li");
  line.append(make("span", "", about), make("pre", "mono", statement));
  return line;
}

function drawSlowLog(id, log) {
  hideLoad();
  shownNode = id;
  byId("slow").hidden = false;
  const setting = log.enabled ? `logs statements that take more than ${span(log.thresholdSeconds)}`
    : "has its slow log switched off. To switch it on: mysqlha config set slow_query_log=ON long_query_time=1";
  text("slow-state", `${nameOf(lastView, id)} ${setting}`);
  const lines = log.entries.map(e => statementLine([moment(new Date(e.at)), span(e.milliseconds / 1000), e.account, e.schema ?? "no schema",
    `${plural(e.rowsExamined, "row", "rows")} read, ${e.rowsSent.toLocaleString()} sent`,
    `${span(e.lockMilliseconds / 1000)} for locks`].join(" · "), e.text));
  if (log.more) lines.push(make("li", "quiet", `Older entries are in ${log.file} on that node.`));
  byId("slow-entries").replaceChildren(...lines.length ? lines : [make("li", "", "The log has no entries.")]);
}

// count: how many there are in all.
function drawSessions(listId, lines, count, none) {
  const rest = count > lines.length ? [make("li", "quiet", `and ${(count - lines.length).toLocaleString()} more`)] : [];
  byId(listId).replaceChildren(...lines.length ? lines : [make("li", "", none)], ...rest);
}

function drawLoad(id, load) {
  hideLoad();
  shownNode = id;
  byId("load").hidden = false;
  const name = nameOf(lastView, id), since = load.since ? ` · costs since ${moment(new Date(load.since))}` : "";
  text("load-state", `${name}${since} · fetched at ${clock(new Date())}`);
  byId("load-table").hidden = load.statements.length === 0;
  rows(byId("load-rows"), load.statements.map((s, index) => ({ ...s, index })), s => s.index, (row, s) => cells(row, [
    ["Share", "n", make("span", "", `${Math.round(s.share * 100)} %`)],
    ["Total", "n", make("span", "", span(s.totalMilliseconds / 1000))],
    ["Count", "n", make("span", "", s.count.toLocaleString())],
    ["Mean", "n", make("span", "", milliseconds(Math.round(s.meanMilliseconds * 10) / 10)),
      make("small", "", `95 %: ${milliseconds(Math.round(s.slowMilliseconds * 10) / 10)}`)],
    ["Rows read", "n", make("span", "", s.rowsExamined.toLocaleString())],
    ["Statement", "remarks whole", make("div", "mono", s.text), make("small", "", [s.schema ?? "no schema",
      s.withoutIndex ? `${s.withoutIndex.toLocaleString()} without an index` : "", s.errors ? plural(s.errors, "error", "errors") : ""]
      .filter(Boolean).join(" · "))],
  ]));
  text("load-rest", [load.otherShare > 0 && `Other statements took ${percentWords(load.otherShare)} of the time.`,
    load.unlistedShare > 0 && `${percentWords(load.unlistedShare)} of the time is not itemised: MySQL's table of statements was full.`]
    .filter(Boolean).join(" "));
  drawSessions("load-running", load.running.map(session => runningLine(id, name, session)), load.runningCount,
    "No statement of a client is running.");
  drawSessions("load-blocked", load.blocked.map(b => blockedLine(id, name, b)), load.blockedCount, "No session waits for another one.");
}

function runningLine(id, name, session) {
  const line = statementLine(`Session ${session.id} (${session.account}), for ${span(session.milliseconds / 1000)} `, session.doing);
  line.firstChild.after(endButton(id, name, session));
  return line;
}

function blockedLine(id, name, b) {
  const line = make("li"), words = make("span", "",
    `Session ${b.waits.id} (${b.waits.account}) has waited ${span(b.waits.milliseconds / 1000)} for ${b.on}, which session ${b.blocks.id} `
    + `(${b.blocks.account}) holds: ${b.blocks.doing}, for ${span(b.blocks.milliseconds / 1000)}. `);
  line.append(words, endButton(id, name, b.blocks));
  return line;
}

function endButton(id, name, session) {
  return button(`End session ${session.id} …`, "plain small", () => openDialog({
    head: `End session ${session.id} on ${name}`, verb: "End the session",
    sentences: () => [["warning", `${session.account} loses its connection; its open transaction is rolled back.`]],
    act: async () => {
      const said = await ask("POST", `/v1/members/${id}/kill`, { session: session.id, stamp: session.stamp });
      if (said.outcome === "done") await askLoad(id);
      return said;
    },
  }));
}
