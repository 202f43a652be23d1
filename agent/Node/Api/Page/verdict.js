// The head of the page: the verdict, the answers, what can be done, and the figures.
function drawVerdict(view) {
  const { level: tone, summary: head } = view.verdict;
  drawHead(tone, head);
  const found = answers(view);
  show(byId("answers"), found.map(([kind, question, more]) => {
    const line = make("li", kind);
    const words = make("span");
    words.append(make("strong", "", question), make("span", "because", ` – ${more}`));
    line.append(sign(kind), words);
    return line;
  }), JSON.stringify(found));
  show(byId("reasons"), notes(view).map(n => make("li", "", n)));
  drawActions(view);
  const me = memberOf(view, view.self);
  text("group", `mysql.${view.serviceGroup.group}`);
  text("seen", me ? `as ${me.name} (${me.address.host}) sees it` : `as ${view.self.slice(0, 8)} sees it`);
  text("version", me ? `mysqlha ${me.agentVersion}, MySQL ${me.mysqlVersion || "not known"}` : "mysqlha");
  title(tone, head, view);
}

function drawHead(tone, head) {
  dress(byId("verdict"), `verdict ${tone}`);
  show(byId("sign"), [sign(tone)], tone);
  text("verdict-text", head);
}

function title(tone, head, view) {
  const mark = { ok: "", warning: "⚠ ", critical: "✕ ", unknown: "? " }[tone];
  const now = `${mark}${head} · mysql.${view.serviceGroup.group}`;
  if (document.title !== now) document.title = now;
}

function drawActions(view) {
  const leader = leaderOf(view), list = [];
  if (leader && view.election !== "noQuorum" && !view.switchover && view.votersExpected > 1) list.push(["Switch over …", () => openSwitchover(null)]);
  if (view.switchover) list.push(["Cancel the switchover …", openCancel]);
  else if (view.plan) list.push(["Cancel the planned switchover …", openCancel]);
  const turn = [view.paused ? "Resume failover …" : "Pause failover …", () => openPause(!view.paused)];
  // Where nobody could take over there is nothing to pause.
  if (view.clusterId && view.election !== "noQuorum" && (view.paused || !isAlone(view))) list.push(turn);
  show(byId("actions"), list.map(([words, act]) => button(words, "plain", act)), list.map(l => l[0]).join());
}

function drawFacts(view) {
  const epoch = view.epochOpen ? (view.established ? "established" : "open, not established yet") : view.epoch ? "closed" : "not founded";
  const up = view.members.filter(m => m.voter && !isGone(m)).length;
  const learners = view.members.filter(m => !m.voter && isOfCluster(m)).length;
  const facts = [
    ["Epoch", view.epoch || "none", epoch],
    ["Voters up", `${up} of ${view.votersExpected}`, learners ? `${plural(learners, "member does", "members do")} not vote`
      : view.votersExpected === 1 ? "alone" : `${Math.floor(view.votersExpected / 2) + 1} decide`],
    ["A commit waits for", view.acksNeeded ? plural(view.acksNeeded, "follower", "followers") : "no follower",
      view.acksNeeded ? `any of ${view.ackers.length}` : view.epochOpen ? "its own disk is enough" : ""],
    ["Controller", view.controller ? nameOf(view, view.controller) : "none",
      `term ${view.term}, entry ${view.appliedIndex.toLocaleString()}`],
    isAlone(view) ? ["Failover", "none", view.paused ? "paused: needs an operator" : "recovers in place"]
      : ["Failover", view.paused ? "paused" : "automatic", view.paused ? "needs an operator" : "no operator needed"],
    ["Clients here", view.proxy ? String(clientsOf(view.proxy)) : "–",
      view.proxy ? `${clientsOf(view.proxy) - view.proxy.readOnly.clients} write, ${view.proxy.readOnly.clients} read`
        : "no proxy on this node"],
  ];
  show(byId("facts"), facts.map(([name, value, more]) => {
    const fact = make("div");
    fact.append(make("dt", "", name), make("dd", "", String(value)), make("dd", "", more));
    return fact;
  }));
}

function drawCards(view) {
  byId("cards").hidden = false;
  byId("standby").hidden = !view.standby;
  if (view.standby) drawCard("standby", standbyCard(view));
  drawCard("connect", connectCard(view), byId("connect-state"));
  drawDriver(view);
  drawBackups(view);
  drawCard("space", spaceCard(view));
}

// A line is a text or an element; empty ones are left out.
function drawCard(id, [tone, answer, ...lines], into = byId(id)) {
  const card = byId(id);
  show(into, [make("h2", "", card.getAttribute("aria-label")), state(tone, answer),
    ...lines.filter(Boolean).map(line => typeof line === "string" ? make("p", "", line) : line)]);
}

// Every second part is a command or a file name.
function withCode(...parts) {
  const line = make("p");
  line.append(...parts.map((part, index) => index % 2 ? make("code", "", part) : part));
  return line;
}

const problemLines = (view, ...codes) => inOrder(view).flatMap(m =>
  m.problems.filter(p => codes.includes(p.code)).map(p => make("p", "problem warning", `${m.name}: ${p.text}`)));

const caFile = "mysqlha-ca.pem";
let connectInfo = null, connectDue = 0, connectKey = "";

// The strings change with these facts, and the CA with the ring key.
async function refreshConnect(view) {
  const key = JSON.stringify([view.proxy ? view.proxy.sessions?.port : view.leader,
    view.members.map(m => [m.address.host, m.standing, m.certificate])]);
  if (key === connectKey && performance.now() < connectDue) return;
  if (key !== connectKey) connectInfo = null;
  connectKey = key;
  connectDue = performance.now() + 30000;
  const fetched = await fetchJson("/v1/connect");
  if (key !== connectKey) return;
  if (fetched) connectInfo = fetched;
  else connectDue = performance.now() + 3000;
  drawCards(lastView);
}

function startConnect() {
  byId("driver").addEventListener("change", () => {
    kept(localStorage, "mysqlha-driver", byId("driver").value);
    drawDriver(lastView);
  });
  byId("driver-copy").addEventListener("click", () => copyText(byId("driver-string")));
  byId("driver-ca").addEventListener("click", saveAuthority);
}

function drawDriver(view) {
  const drivers = isLinked(view) ? [] : connectInfo?.drivers ?? [], choice = byId("driver");
  byId("drivers").hidden = drivers.length === 0;
  if (drivers.length === 0) return;
  if (show(choice, drivers.map(d => d.name).sort().map(name => make("option", "", name)))) {
    choice.value = kept(localStorage, "mysqlha-driver") ?? "mysql";
    choice.value ||= "mysql";
  }
  const driver = drivers.find(d => d.name === choice.value);
  text("driver-string", driver.text);
  text("driver-note", driver.note ? `${begun(driver.note)}.` : "");
}

function saveAuthority() {
  const link = make("a");
  link.href = `data:application/x-pem-file,${encodeURIComponent(connectInfo.caFile ?? connectInfo.authority)}`;
  link.download = caFile;
  link.click();
}

// Over plain HTTP browsers offer only the deprecated command.
function copyText(element) {
  getSelection().selectAllChildren(element);
  document.execCommand("copy");
}

function connectCard(view) {
  const { proxy } = view, members = inOrder(view).filter(isOfCluster);
  const target = proxy ? members.find(m => m.id === view.self) ?? members[0] : leaderOf(view);
  if (!target) return ["unknown", "No address yet", "There is no leader."];
  const sessions = isLinked(view) ? null : proxy?.sessions, port = (sessions ?? proxy?.readWrite)?.port ?? target.address.mysqlPort;
  const answer = `Port ${port} of ${proxy && members.length > 1 ? "any node" : target.name}`;
  const addresses = proxy ? `${listed(members.map(m => m.address.host), "or")}.` : "Without a proxy, it changes with the leader.";
  if (isLinked(view)) {
    const advice = "Keep the accounts and TLS settings of the old server.";
    return proxy ? ["ok", answer, addresses, `It leads to ${view.link.source} until the switch. ${advice}`]
      : ["ok", view.link.source, "This cluster is read-only until the switch."];
  }
  if (!connectInfo) return ["unknown", answer, addresses];
  const tone = connectInfo.problem ? "warning" : view.leaderWritable || servesReads(view) ? "ok" : "unknown";
  return [tone, answer, `${addresses}${proxy ? ` Read-only: port ${proxy.readOnly.port}.` : ""}`,
    connectInfo.problem && `No client can verify the servers: ${connectInfo.problem}.`,
    isStandby(view) && !view.standby.hasPassword ? "The primary has not sent the password yet."
      : withCode("PASSWORD is in ", "client.cnf", " in a node's data directory."),
    tlsRefusalLine(view)];
}

function tlsRefusalLine(view) {
  const recent = view.members.map(m => m.tlsRefusals).filter(r => r && Date.now() - Date.parse(r.lastAt) < 3600000);
  if (recent.length === 0) return null;
  const count = plural(recent.reduce((sum, r) => sum + r.count, 0), "login was", "logins were");
  return `${count} refused because the client used no TLS (error 3159). Give that client the string for its driver.`;
}

function forecastWords(days) {
  if (days > 365) return "Room for more than a year";
  return days < 1 / 24 ? "Full within an hour"
    : `Full in about ${days < 2 ? plural(Math.round(days * 24), "hour", "hours") : `${Math.round(days)} days`}`;
}

// Shows the member that is worst off. The limits for a warning are those of the alert MysqlhaDiskFillsUp.
function spaceCard(view) {
  const [worst] = view.members.filter(m => isOfCluster(m) && m.diskSize > 0).map(m => {
    const growth = m.usage?.growthPerDay, days = growth > 0 ? m.diskFree / growth : Infinity, free = m.diskFree / m.diskSize;
    const level = m.problems.some(p => p.code === "disk-full") ? 3 : days < 1 ? 2 : days < 7 || free < 0.15 ? 1 : 0;
    return { m, growth, days, free, level };
  }).sort((a, b) => b.level - a.level || a.days - b.days || (a.growth == null) - (b.growth == null)
    || Math.round(a.free * 100) - Math.round(b.free * 100));
  if (!worst) return ["unknown", "Not measured yet"];
  const { m, growth, days, free, level } = worst, tone = ["ok", "warning", "critical", "critical"][level];
  const answer = level === 3 ? `The disk of ${m.name} is full`
    : growth == null || (level === 1 && days >= 7) ? `${percentWords(free)} free`
    : growth > 0 ? forecastWords(days) : "Not filling up";
  const gauge = make("div", `gauge ${tone}`);
  gauge.appendChild(make("div")).style.width = `${(1 - free) * 100}%`;
  return [tone, answer, gauge, `${m.name} has ${size(m.diskFree)} of ${size(m.diskSize)} free.`,
    m.usage && `Data: ${size(m.usage.dataBytes)}. Binary logs: ${size(m.usage.binlogBytes)}.`,
    growth == null ? "The forecast needs an hour of measurements." : growth > 0 && `It grows by ${size(growth)} a day.`,
    level > 0 && "Enlarge the volume, or free some space."];
}

// What is shown is not of now.
function drawSilence(view, seconds) {
  const name = memberOf(view, view.self)?.name ?? "this node";
  drawHead("unknown", `${name} does not answer: cluster state unknown`);
  const line = make("li", "unknown");
  line.append(sign("unknown"), make("span", "", "The last known state is shown below."));
  show(byId("answers"), [line]);
  show(byId("reasons"), inOrder(view).filter(m => m.id !== view.self && isOfCluster(m)).map(m => {
    const way = make("li"), link = make("a", "", `Try the page of ${m.name}`), { host, httpPort } = m.address;
    link.href = `${location.protocol}//${host.includes(":") ? `[${host}]` : host}:${httpPort}/census`;
    way.append(link);
    return way;
  }));
  show(byId("actions"), [], "silent");
  title("unknown", `${name} does not answer for ${span(seconds)}`, view);
}

// Colours: the system's, unless a person says otherwise in this browser.
const schemes = ["system", "light", "dark"];

function kept(where, name, value) {
  try {
    if (value === undefined) return where.getItem(name);
    if (value === null) where.removeItem(name);
    else where.setItem(name, value);
  } catch {
    // A browser that keeps nothing: then it is asked again.
  }
  return null;
}

function useScheme(name) {
  document.documentElement.style.colorScheme = name === "system" ? "" : name;
  text("scheme", `Colours: ${name}`);
}

function startScheme() {
  let name = schemes.includes(kept(localStorage, "mysqlha-scheme")) ? kept(localStorage, "mysqlha-scheme") : "system";
  useScheme(name);
  byId("scheme").addEventListener("click", () => {
    name = schemes[(schemes.indexOf(name) + 1) % schemes.length];
    kept(localStorage, "mysqlha-scheme", name === "system" ? null : name);
    useScheme(name);
  });
}
