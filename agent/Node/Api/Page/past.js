// What happened in a span that a person has chosen in a chart: the answer of "mysqlha queries --since".
let pastTurn = 0; // an answer to an earlier choice is not drawn

const minutesOf = time => moment(new Date(time));
const spanWords = (from, until) => `${minutesOf(from)} to ${minutesOf(until)}`;
const timeWords = ms => ms < 10 ? `${ms.toFixed(2)} ms` : span(ms / 1000);

function waitWords(waits) {
  const all = waits.reduce((sum, wait) => sum + wait.milliseconds, 0);
  return waits.filter(wait => wait.milliseconds > all / 10).slice(0, 2)
    .map(wait => `${wait.state} ${Math.round(wait.milliseconds / all * 100)} %`).join(", ");
}

async function askPast(since, until) {
  const turn = ++pastTurn;
  text("past-state", `${spanWords(since, until)} · reading …`);
  byId("past").hidden = false;
  byId("past-parts").replaceChildren();
  const said = await ask("POST", "/v1/queries", { since: new Date(since).toISOString(), until: new Date(until).toISOString(), most: 10 });
  if (turn !== pastTurn) return said;
  if (said.outcome === "done" && said.past) drawPast(said.past);
  else text("past-state", `${spanWords(since, until)} · not shown: ${said.text}`);
  return said;
}

async function openPast(since, until) {
  if (lineIsSafe && token() && (await askPast(since, until)).outcome !== "token") return;
  openDialog({
    head: `What happened from ${spanWords(since, until)}`, verb: "Show",
    sentences: () => [["ok", "This is read-only and shows no row values."]],
    act: () => askPast(since, until),
  });
}

function hidePast() {
  pastTurn++;
  byId("past").hidden = true;
  byId("past-parts").replaceChildren();
  markSpan(null);
}

function pastList(id, head, lines, count, none) {
  const part = make("div"), list = make("ul", "blocked");
  part.id = id;
  const rest = count > lines.length ? [make("li", "quiet", `and ${(count - lines.length).toLocaleString()} more`)] : [];
  list.append(...lines.length || count ? lines : [make("li", "quiet", none)], ...rest);
  part.append(make("h3", "", head), list);
  return part;
}

function pastTable(id, head, heads, items, cellsOf) {
  const part = make("div"), box = make("div", "scroll"), table = make("table"), top = make("tr"), body = make("tbody");
  part.id = id;
  top.append(...heads.map(([name, className]) => Object.assign(make("th", className, name), { scope: "col" })));
  rows(body, items.map((item, index) => ({ item, index })), one => one.index, (row, one) => cells(row, cellsOf(one.item)));
  table.append(make("thead"), body);
  table.firstChild.append(top);
  box.append(table);
  part.append(make("h3", "", head), box);
  return part;
}

// The words about a session, and its statement if that is known.
function sessionParts(role, session, rest = "") {
  const who = session.id ? `session ${session.id} (${session.account})` : session.account;
  const idle = !session.idle ? "" : session.statement ? ", idle after" : ", idle";
  return [make("div", "", `${role} ${who}${idle}${rest}`), ...session.statement ? [make("pre", "mono", session.statement)] : []];
}

function pastLine(head, ...parts) {
  const line = make("li");
  line.append(make("strong", "", head), ...parts);
  return line;
}

function pastSteps(past) {
  const highest = Math.max(1, ...past.steps.map(step => step.sessions ?? 0)), changes = [...past.changes];
  const steps = past.steps.map(step => {
    const later = changes.findIndex(change => Date.parse(change.at) > Date.parse(step.until));
    return { ...step, changes: changes.splice(0, later < 0 ? changes.length : later) };
  });
  const heads = [["From", ""], ["Running", "n"], ["Load", "gauged"], ["Per second", "n"], ["Spent on, and changes", "wide"]];
  const part = pastTable("past-steps", "Load over time", heads, steps, step => {
    const bar = make("div", "gauge"), isKnown = step.sessions !== null;
    bar.appendChild(make("div")).style.width = `${(step.sessions ?? 0) / highest * 100}%`;
    return [
      ["From", "line", make("span", "", minutesOf(step.from))],
      ["Running", "n", make("span", "", isKnown ? step.sessions.toFixed(2) : "unknown")],
      ["Load", "gauged", isKnown && bar],
      ["Per second", "n", isKnown && make("span", "", figure(step.perSecond))],
      ["Spent on, and changes", "remarks whole", step.waits.length > 0 && make("div", "quiet", waitWords(step.waits)),
        ...step.changes.map(c => make("div", "", `${clock(new Date(c.at))} ${c.code}${c.node ? ` on ${c.node}` : ""}: ${c.text}`))],
    ];
  });
  const unlisted = past.changeCount - past.changes.length;
  if (unlisted > 0) part.append(make("p", "quiet", `A shorter span shows ${plural(unlisted, "more change", "more changes")}.`));
  return part;
}

function pastStatements(past) {
  if (past.statements.length === 0) return pastList("past-statements", "Statements", [], 0, "No statement of a client is known.");
  const heads = [["Share", "n"], ["Total", "n"], ["Count", "n"], ["Rows read", "n"], ["Spent on", ""], ["Statement", "wide"]];
  const part = pastTable("past-statements", "Statements", heads, past.statements, s => [
    ["Share", "n", make("span", "", `${Math.round(s.milliseconds / past.milliseconds * 100) || 0} %`)],
    ["Total", "n", make("span", "", timeWords(s.milliseconds))],
    ["Count", "n", s.count > 0 && make("span", "", s.count.toLocaleString()),
      s.count > 0 && make("small", "", `${timeWords(s.countedMilliseconds / s.count)} each`)],
    ["Rows read", "n", s.count > 0 && make("span", "", s.rowsExamined.toLocaleString())],
    ["Spent on", "", s.waits.length > 0 && make("span", "", waitWords(s.waits))],
    ["Statement", "remarks whole", make("div", "mono", s.text), make("small", "", [s.accounts.length > 0 && `by ${listed(s.accounts)}`,
      `on ${listed(s.nodes)}`, s.schema ?? "no schema", s.prepared && "prepared",
      s.withoutIndex && `${s.withoutIndex.toLocaleString()} without an index`, s.errors && plural(s.errors, "error", "errors")]
      .filter(Boolean).join(" · "))],
  ]);
  const other = past.otherMilliseconds / past.milliseconds;
  if (other > 0.01) part.append(make("p", "quiet", `Other statements took ${percentWords(other)} of the time.`));
  return part;
}

function grownLine({ now, before }) {
  const cost = s => timeWords(s.milliseconds) + (s.count === 0 ? "" : ` (${s.count.toLocaleString()} times `
    + `${timeWords(s.countedMilliseconds / s.count)}, ${Math.floor(s.rowsExamined / s.count).toLocaleString()} rows read each)`);
  return statementLine(`${cost(now)}; then ${before ? cost(before) : "not among the costly ones"}`, now.text);
}

function drawPast(past) {
  text("past-state", `${spanWords(past.since, past.until)} · all nodes · fetched at ${clock(new Date())}`);
  const gaps = past.missing.slice(0, 20)
    .map(gap => make("li", "problem warning", `${gap.node}, ${spanWords(gap.from, gap.until)}: ${gap.why}`));
  const { grown, notCompared } = past.dayBefore;
  byId("past-parts").replaceChildren(
    ...gaps.length ? [pastList("past-missing", "Missing", gaps, past.missing.length)] : [],
    pastSteps(past),
    pastStatements(past),
    pastList("past-grown", "Much more time than a day earlier", grown.map(grownLine), 0,
      notCompared ? `Not compared: ${notCompared}.` : "No statement."),
    pastList("past-locks", "Lock waits", past.lockWaits.map(w => pastLine(
      `${spanWords(w.from, w.until)} on ${w.node}: ${w.mostWaiting > 1 ? "up to " : ""}${plural(w.mostWaiting, "session", "sessions")} `
        + `waited for ${w.on}, ${timeWords(w.milliseconds)} in all`,
      ...w.holder ? sessionParts("Held by", w.holder) : [make("div", "", "The holder was not seen")],
      ...sessionParts("Waiting:", w.waiter))), past.lockWaitCount, "None."),
    pastList("past-transactions", "Long transactions", past.longTransactions.map(t => pastLine(
      `${spanWords(t.from, t.until)} on ${t.node}, at least ${span((Date.parse(t.until) - Date.parse(t.from)) / 1000)}`,
      ...sessionParts("Of", t.session))), past.longTransactionCount, "None."),
    pastList("past-deadlocks", "Deadlocks", past.deadlocks.map(d => pastLine(`${minutesOf(d.at)} on ${d.node}`,
      ...d.parties.flatMap(p => sessionParts(p.rolledBack ? "Rolled back:" : "Went on:", p.session,
        p.waitedFor && `, waited for ${p.waitedFor}`)))), past.deadlockCount, "None."));
}

function startPast() {
  byId("past-close").addEventListener("click", hidePast);
  byId("forget").addEventListener("click", hidePast);
  byId("past-ask").addEventListener("click", () => chooseSpan(trends.end - trends.range.length, trends.end + trends.range.every));
}
