// The cluster's role beside its primary or its standbys.
const clusterName = id => `cluster ${id.slice(0, 8)}`;

// What clients can do while the role keeps the leader read-only.
function standbyAnswer(view, leader) {
  const { phase, primary, hasData } = view.standby;
  if (phase === "closing" || phase === "promoting") return ["warning", "Clients cannot write", "until the promotion has ended"];
  if (!hasData) return ["unknown", "Clients cannot read yet", "until the first copy of the primary's data is complete"];
  if (!servesReads(view)) return ["warning", "Clients wait", `until ${called(leader)} is ready`];
  return [phase === "fenced" ? "warning" : "ok", "Clients can read", `writes belong on ${clusterName(primary)}, and get error 1290 here`];
}

function standbyCard(view) {
  const { phase, primary, standbys, lost, problem } = view.standby, name = clusterName(primary);
  const [tone, answer] = {
    primary: ["ok", "This cluster is the primary"],
    closing: ["warning", "Writes are moving to a standby"],
    fenced: ["warning", `Replaced by ${name}`],
    copying: ["unknown", `Standby of ${name}: restoring its backups`],
    replacing: ["unknown", `Standby of ${name}: cloning the new copy`],
    following: ["ok", `Standby of ${name}`],
    promoting: ["warning", "This cluster is being promoted"],
  }[phase];
  const problems = [...new Set([problem, ...standbys.map(s => s.problem)])].filter(Boolean);
  return [problems.length ? "warning" : tone, answer, ...problems.map(words => make("p", "problem warning", begun(words))),
    ...standbys.map(s => progressWords(view, s)), ...lostLines(lost)];
}

function progressWords(view, { cluster, until, idle, equalAt, copying }) {
  const who = cluster === view.clusterId ? "This cluster" : begun(clusterName(cluster));
  return [
    until ? `${who} has the primary's commits up to ${moment(new Date(until))}.` : `${who} has reported no data yet.`,
    idle && "The primary is idle.",
    copying && `A copy is under way: ${copying}.`,
    equalAt ? `The rows were proved equal ${agoWords(equalAt)}.` : until && "The rows are not proved equal.",
  ].filter(Boolean).join(" ");
}

function lostLines(lost) {
  if (!lost) return [];
  const count = lacking(lost.transactions, []);
  if (count === 0) return ["The new primary got all transactions of this cluster."];
  const when = lost.first && lost.last ? `, committed from ${moment(new Date(lost.first))} to ${moment(new Date(lost.last))}` : "";
  const what = `${plural(count, "transaction", "transactions")} of this cluster${when}`;
  return [withCode(`The new primary never got ${what}: `, lost.transactions)];
}
