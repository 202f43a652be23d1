// What a view means, in words. Nothing here touches the page.
const begun = words => words.charAt(0).toUpperCase() + words.slice(1);
const leaderOf = view => view.epochOpen && !view.verdict.leaderIsDown ? view.members.find(m => m.id === view.leader) : undefined;
const isGone = m => m.liveness === "confirmed" || m.liveness === "departed";
const where = m => m.address.mysqlPort === 3306 ? m.address.host : `${m.address.host}:${m.address.mysqlPort}`;
const called = m => `${m.name} (${where(m)})`;
const memberOf = (view, id) => view.members.find(m => m.id === id);
const nameOf = (view, id) => memberOf(view, id)?.name ?? (id ? formerName(view, id) : "nobody");
const inOrder = view => [...view.members].sort((a, b) => a.number - b.number);
const ackersOf = view => inOrder(view).filter(m => view.ackers.includes(m.id));
const clientsOf = proxy => proxy.readWrite.clients + proxy.readOnly.clients + (proxy.sessions?.clients ?? 0);
const isOfCluster = m => m.voter || m.standing === "learner" || m.standing === "leaving";
const livenessWords = m => m.liveness === "confirmed" ? "dead" : m.liveness;

// While a link copies or follows the old server, the leader is read-only on purpose.
const isLinked = view => view.link?.readOnly === true;
const followsLink = view => isLinked(view) && view.leaderServes === true;

// So is the leader of a standby, and that of a former primary.
const isStandby = view => view.standby?.readOnly === true;
const servesReads = view => isStandby(view) && view.standby.hasData && view.leaderServes === true;
const awaitsData = view => isStandby(view) && (!view.standby.hasData || view.standby.phase === "replacing");
const readOnlyWords = view => isLinked(view) ? "read-only (link)" : isStandby(view) ? "read-only" : "not writable";

// A replacement may have the same name.
function formerName(view, id) {
  const name = view.history.find(e => e.leader === id)?.leaderName;
  return name ? `old ${name}` : id.slice(0, 8);
}

// Whose transactions a member receives, or is to receive.
function sourceOf(view, m) {
  const leader = leaderOf(view);
  if (m.id === leader?.id) return undefined;
  const named = m.receiverRunning && m.sourceHost ? view.members.find(o => o.address.host === m.sourceHost && o.id !== m.id) : undefined;
  return named ?? leader;
}

// "uuid[:tag]:1-5:7, …" to a map from source to intervals.
function gtids(set) {
  const sources = new Map();
  for (const part of set.split(",").map(p => p.trim()).filter(Boolean)) {
    const [uuid, ...fields] = part.split(":");
    let source = uuid;
    for (const field of fields) {
      if (!/^[0-9]/.test(field)) { source = `${uuid}:${field}`; continue; }
      const [first, last] = field.split("-").map(Number);
      if (!sources.has(source)) sources.set(source, []);
      sources.get(source).push([first, last ?? first]);
    }
  }
  return sources;
}

// In order, and none touches the next.
function joined(intervals) {
  const all = [];
  for (const [first, last] of intervals.sort((a, b) => a[0] - b[0])) {
    const before = all.at(-1);
    if (before && first <= before[1] + 1) before[1] = Math.max(before[1], last);
    else all.push([first, last]);
  }
  return all;
}

// How many transactions of one set are in none of the others. A set may have a hundred thousand intervals: each is looked at once.
function lacking(set, others) {
  const have = others.map(gtids);
  let count = 0;
  for (const [source, intervals] of gtids(set)) {
    const theirs = joined(have.flatMap(h => h.get(source) ?? []));
    let next = 0;
    for (let [first, last] of joined(intervals)) {
      while (next < theirs.length && theirs[next][1] < first) next++;
      for (let i = next; i < theirs.length && theirs[i][0] <= last; i++) {
        if (theirs[i][0] > first) count += theirs[i][0] - first;
        first = theirs[i][1] + 1;
      }
      if (first <= last) count += last - first + 1;
    }
  }
  return count;
}

// Transactions of the leader that a member has not applied, and of these not received; undefined: nobody can say.
function gap(view, m) {
  const leader = leaderOf(view);
  if (!leader || m.id === leader.id || !leader.executed || !m.executed) return undefined;
  const behind = lacking(leader.executed, [m.executed]);
  return { behind, missing: behind === 0 ? 0 : lacking(leader.executed, [m.executed, m.received]) };
}

function lagWords(m) {
  if (m.lagSeconds == null) return "lag unknown";
  return `lag ${m.lagSeconds < 10 ? `${m.lagSeconds.toFixed(1)} s` : span(m.lagSeconds)}`;
}

function gapWords(view, m) {
  const found = gap(view, m);
  return found ? `gap ${found.behind.toLocaleString()}` : "gap unknown";
}

const healthTone = m => m.rebooting ? "warning" : isGone(m) ? "critical"
  : m.liveness === "suspect" && m.health === "ok" ? "warning" : m.health;

function roleWords(view, m) {
  if (m.role === "leader") return m.writable ? "leads, writable" : `leads, ${readOnlyWords(view)}`;
  if (m.role === "follower") return `follows ${sourceOf(view, m)?.name ?? "nobody"}`;
  if (m.rebooting) return "rebooting";
  if (isGone(m)) return m.liveness === "departed" ? "left the ring" : "confirmed dead";
  if (m.activity) return m.activity;
  if (m.mysqld === "running" && view.epoch > 0 && !view.epochOpen && isOfCluster(m)) return "waits for a leader";
  return m.mysqld === "running" || m.mysqld === "unknown" ? "no role" : `mysqld ${m.mysqld}`;
}

function maintenanceWords(m) {
  const { until, reason } = m.maintenance;
  return `in maintenance until ${moment(new Date(until))}${reason ? `: ${reason}` : ""}`;
}

// What is wrong with a member in a few words; empty: nothing.
function troubleOf(view, m) {
  if (m.maintenance) return "in maintenance";
  if (isGone(m)) return m.mysqld === "unknown" ? "" : `mysqld ${m.mysqld}`;
  if (m.liveness === "suspect") return "suspected by the ring";
  if (m.role === "follower" && !m.applierRunning) return "not applying";
  if (m.id !== view.leader && view.epochOpen && !m.receiverRunning && isOfCluster(m)) return "not receiving";
  if (m.problems.length > 0) return m.problems[0].text;
  return "";
}

// Who acknowledges at the moment, and whether that is too few: then no client hears OK, whatever the leader said of itself.
const attachedTo = view => ackersOf(view).filter(m => m.receiverRunning && !isGone(m));
const commitsWait = view => view.verdict.alarms.some(a => a.code === "writes-wait");

// One node on purpose: what there is to say of others says nothing.
const isAlone = view => view.standalone === true && view.votersExpected === 1;

// The three questions of three in the morning, each with its answer and a tone.
function answers(view) {
  const alone = view.election === "noQuorum", leader = alone ? undefined : leaderOf(view), found = [];
  if (view.link) {
    const { phase, summary, problem } = view.link;
    found.push([problem ? "unknown" : "ok", `Link: ${phase}`, summary]);
    if (problem) found.push(["warning", "The link has a problem", problem]);
  }
  if (leader && followsLink(view)) {
    const route = view.proxy ? `port ${view.proxy.readWrite.port} leads to` : "it is";
    found.push(["ok", "Applications use the old server", `${route} ${view.link.source}; this cluster is read-only until the switch`]);
  } else if (leader && isStandby(view)) {
    found.push(standbyAnswer(view, leader));
  } else if (leader && view.leaderWritable && commitsWait(view)) {
    found.push(["critical", "Clients wait", `commits on ${where(leader)} block until enough followers acknowledge them`]);
  } else if (leader && view.leaderWritable) {
    const best = view.proxy?.sessions ?? view.proxy?.readWrite;
    const door = best ? `; port ${best.port}${isAlone(view) ? "" : " of any node"} routes there` : "";
    found.push(["ok", "Clients can write", `${where(leader)} takes writes${door}`]);
  } else {
    const why = alone ? "as far as this node knows; it cannot know whether the others have a leader"
      : leader ? `until ${called(leader)} is writable`
      : view.verdict.leaderIsDown && view.paused ? "until failover is resumed, or an operator elects a leader"
      : view.election !== "none" ? "until a leader is elected"
      : "until the cluster is founded";
    found.push([view.election === "none" ? "unknown" : "critical", "Clients cannot write", why]);
  }
  const explained = view.explanation;
  if (explained && explained.epoch > 0) {
    const next = explained.next && nameOf(view, explained.next), why = explained.obstacles.map(o => o.text).join("; ");
    const nothing = explained.loss.code === "nothing-acknowledged";
    const loss = nothing ? "no acknowledged commit would be lost" : `possible loss: ${explained.loss.text}`;
    // 'mysqlha explain' names the lag from the same limit on.
    const behind = explained.nextBehindSeconds >= 2 ? `, after it has applied ${span(explained.nextBehindSeconds)} of work` : "";
    const first = explained.delay ? `; ${explained.delay.text}` : behind;
    if (isAlone(view)) {
      const stops = "recovery is paused: if mysqld crashes, writes stop until an operator acts", self = nameOf(view, view.self);
      const again = `${self} is alone (topology standalone): after a crash it leads again, with all acknowledged commits`;
      found.push(view.paused ? ["warning", "No automatic recovery", stops] : ["unknown", "No failover", again]);
    } else if (view.paused) found.push(["warning", "Failover is paused", leader ? "if the leader fails, writes stop until an operator acts"
      : "no node takes over until an operator acts"]);
    else if (explained.failoverPossible && leader) {
      const [tone, works] = first ? ["warning", "A failover would be slow now"] : ["ok", "A failover would work now"];
      found.push([tone, works, `${next} would lead next${first}; ${loss}`]);
    } else if (explained.failoverPossible) found.push(["warning", "An election is running", `${next} will lead next${first}`]);
    else found.push(leader ? ["warning", "A failover would not work now", why] : ["critical", "No node can lead yet", why]);
  }
  if (leader) {
    const attached = attachedTo(view);
    const need = `${view.acksNeeded} of ${listed(ackersOf(view).map(m => m.name))}`;
    const on = plural(view.acksNeeded + 1, "node", "nodes");
    if (view.acksNeeded === 0) {
      found.push([isAlone(view) ? "unknown" : "warning", `A commit is on ${leader.name} alone`,
        "a commit returns once the binary log is synced, without waiting for another node"]);
    } else if (commitsWait(view)) {
      found.push(["critical", "Commits wait", `each needs ${need} to acknowledge; ${attached.length || "none"} of them receive`]);
    } else {
      found.push(["ok", `A commit is on ${on} before it returns`, `any ${need} acknowledges`]);
    }
  }
  return found;
}

// What else a person should know, without what the answers said already.
function notes(view) {
  const found = [];
  if (view.switchover) found.push(`a switchover to ${view.switchover} is under way`);
  for (const what of view.link?.waitsFor ?? []) {
    if (what !== view.link.problem) found.push(`${isLinked(view) ? "a switch to this cluster" : "the way back"} would wait: ${what}`);
  }
  if (view.plan) found.push(`${view.plan.what} is planned`);
  for (const m of inOrder(view).filter(m => m.maintenance)) found.push(`${m.name} is ${maintenanceWords(m)}`);
  // The answers and the reasons have the alarms about the whole cluster.
  found.push(...view.verdict.alarms.filter(a => a.member).map(a => a.text));
  for (const { name, needsReboot } of inOrder(view).filter(m => m.needsReboot)) {
    found.push(`${name} has needed a reboot since ${moment(new Date(needsReboot.since))} (${needsReboot.why})`);
  }
  found.push(...leaderNotes(view), ...changeNotes(view));
  const said = answers(view).map(a => a[2]).join(" ");
  const explained = view.explanation;
  const obstaclesAreShown = explained?.epoch > 0 && !explained.failoverPossible && !view.paused;
  const known = isAlone(view) || obstaclesAreShown ? ["paused", "no-failover-possible"] : ["paused"];
  for (const reason of view.reasons) if (!known.includes(reason.code) && !said.includes(reason.text)) found.push(reason.text);
  return [...new Set(found)];
}

function leaderNotes(view) {
  const { blockedTable: blocked, binlogReaders: readers } = leaderOf(view) ?? {}, found = [];
  if (blocked) {
    found.push(`${plural(blocked.waiting, "session waits", "sessions wait")} for the table ${blocked.table}, `
      + `which session ${blocked.session} of ${blocked.account} holds (${blocked.doing})`);
  }
  if (readers && view.acksNeeded > 0) {
    found.push(`the leader refuses its binary log to ${readers.join(", ")}, because a failover may undo its commits: `
      + `connect such readers to ${view.proxy?.binlog ? `port ${view.proxy.binlog.port}` : "a follower"}`);
  }
  return found;
}

// The last change of leader, for a day.
function changeNotes(view) {
  const index = view.history.findLastIndex((e, i) => i > 0 && e.leader !== view.history[i - 1].leader);
  if (index < 0 || !leaderOf(view)) return [];
  const [before, after] = view.history.slice(index - 1), at = new Date(after.openedAt);
  if (Date.now() - at > 86400000) return [];
  return [`${nameOf(view, after.leader)} took over from ${nameOf(view, before.leader)} at ${moment(at)}: ${before.closeReason}`];
}
