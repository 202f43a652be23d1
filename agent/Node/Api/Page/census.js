// What a tab without an accepted token gets: the members and the leader from /census, and the way to the rest.
let censusIsClosed = false; // api.read: token, or api.tls: required

async function refreshCensus() {
  const answer = censusIsClosed ? null
    : await fetch("/census", { headers: { Accept: "application/json" }, cache: "no-store", signal: AbortSignal.timeout(3000) });
  censusIsClosed ||= answer.status === 401 || answer.status === 403;
  const census = censusIsClosed ? null : await answer.json();
  if (!refusal) return; // a token came meanwhile
  document.body.classList.add("closed");
  byId("census").hidden = censusIsClosed;
  if (census) drawCensus(Object.values(census.census_groups).find(group => group.known_by === "log"));
  else drawHead("unknown", "This node requires a token");
  drawRefusal();
  lastAnswer = Date.now();
  live(true);
}

function drawCensus(group) {
  const members = Object.values(group.population).filter(m => !m.departed).sort((a, b) => a.number - b.number);
  const leader = group.population[group.leader_id], me = group.population[group.local_member_id];
  if (group.election_status === "ElectionNoQuorum") drawHead("critical", "No quorum: this node knows no controller");
  else if (!leader) drawHead("critical", "No leader");
  else drawHead(group.leader_serves && members.every(m => m.health === "ok") ? "ok" : "warning", `${leader.name} leads`);
  text("group", group.service_group);
  if (me) text("seen", `as ${me.name} (${me.sys.ip}) sees it`);
  rows(byId("census-members"), members, m => m.member_id, (row, m) => {
    const role = m.leader ? "leader" : m.follower ? "follower" : "none";
    cells(row, [
      ["Member", "whole", make("span", "name", `${m.number} · ${m.name}`), make("small", "", m.sys.ip)],
      ["Role", "", make("span", `tag ${role}`, role === "none" ? "no role" : role)],
      ["Health", "", state(m.health, m.health)],
      ["Ring", "", m.alive ? state("ok", "alive") : m.suspect ? state("warning", "suspect") : state("critical", "dead")],
      ["Lag", "n", m.follower ? make("span", "", m.lag_seconds == null ? "unknown" : span(m.lag_seconds)) : null],
    ]);
  });
}

function drawRefusal() {
  const needsTls = !lineIsSafe || ["token-in-plain", "tls-required"].includes(refusal.code);
  const line = make("li", "unknown");
  line.append(sign("unknown"), make("span", "", refusal.code === "token-missing" ? "The rest of this page needs a token."
    : refusal.code === "token-unknown" ? "Enter another token, or forget this one: this node does not know the token of this tab."
    : `The rest of this page was refused: ${refusal.detail}.`));
  show(byId("answers"), [line]);
  const way = make("li"), link = make("a", "", safePage);
  link.href = safePage;
  way.appendChild(make("span")).append("A token needs an encrypted connection: open ", link);
  show(byId("reasons"), needsTls ? [way] : []);
  const forget = token() ? [button("Forget the token", "plain", () => keepToken(""))] : [];
  show(byId("actions"), needsTls ? [] : [button("Enter a token …", "plain", openToken), ...forget],
    `closed ${needsTls} ${forget.length}`);
}
