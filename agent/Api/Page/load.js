// What a server is busy with: asked only when a person wants to know it, for it costs the server a moment.
function drawLoadChoice(view) {
  const able = inOrder(view).filter(m => isOfCluster(m) && m.mysqld === "running");
  const choice = byId("load-node"), had = choice.value || view.leader;
  if (!show(choice, able.map(m => {
    const option = make("option", "", m.name);
    option.value = m.id;
    return option;
  }))) return;
  choice.value = able.some(m => m.id === had) ? had : able[0]?.id ?? "";
  byId("load-ask").disabled = able.length === 0;
}

async function askLoad(id) {
  const said = await ask("POST", `/v1/members/${id}/queries`, { by: "total", most: 10 });
  if (said.outcome === "done" && said.load) drawLoad(id, said.load);
  return said;
}

async function openLoad() {
  const id = byId("load-node").value, m = memberOf(lastView, id);
  if (!m) return;
  const said = lineIsSafe && token() ? await askLoad(id) : { outcome: "token" };
  if (said.outcome === "done") return;
  openDialog({
    head: `Load on ${m.name}`, verb: "Show load", sentences: () => [["ok", "This is read-only and shows no row values."]],
    act: () => askLoad(id),
  });
}

function drawLoad(id, load) {
  byId("load").hidden = false;
  const name = nameOf(lastView, id), since = load.since ? ` since ${moment(new Date(load.since))}` : "";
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
  show(byId("load-blocked"), load.blocked.length === 0 ? [make("li", "", "No session waits for another one.")]
    : load.blocked.map(b => blockedLine(id, name, b)), JSON.stringify(load.blocked));
}

function blockedLine(id, name, b) {
  const line = make("li"), words = make("span", "",
    `Session ${b.waits.id} (${b.waits.account}) has waited ${span(b.waits.milliseconds / 1000)} for ${b.on}, which session ${b.blocks.id} `
    + `(${b.blocks.account}) holds: ${b.blocks.doing}, for ${span(b.blocks.milliseconds / 1000)}. `);
  line.append(words, button(`End session ${b.blocks.id} …`, "plain small", () => openDialog({
    head: `End session ${b.blocks.id} on ${name}`, verb: "End the session",
    sentences: () => [["warning", `${b.blocks.account} loses its connection; its open transaction is rolled back.`]],
    act: async () => {
      const said = await ask("POST", `/v1/members/${id}/kill`, { session: b.blocks.id });
      if (said.outcome === "done") await askLoad(id);
      return said;
    },
  })));
  return line;
}
