// All else that an operator does, behind one button for each member and one for the cluster: a choice of works, each named first.

// A work: name, more (a few words), verb, tells(view), act(epoch, given). Where something is to be typed, asks: label, value, fits(given).
function openWork(head, works) {
  let chosen = works[0];
  const both = make("div"), field = make("fieldset", "choice"), line = make("label", "typed"), label = make("span"), input = make("input");
  field.append(make("legend", "", "Action"));
  input.id = "typed";
  input.autocomplete = "off";
  input.spellcheck = false;
  input.addEventListener("input", readyAction);
  const choose = work => {
    chosen = work;
    line.hidden = !work.asks;
    say(label, work.asks?.label ?? "");
    input.value = work.asks?.value ?? "";
  };
  for (const work of works) {
    const row = make("label"), radio = make("input"), words = make("span", "", work.name);
    radio.type = "radio";
    radio.name = "work";
    radio.checked = work === chosen;
    radio.addEventListener("change", () => {
      choose(work);
      text("dialog-do", work.verb);
      drawDialog(lastView);
    });
    words.append(make("small", "", work.more));
    row.append(radio, words);
    field.append(row);
  }
  choose(chosen);
  line.append(label, input);
  both.append(field, line);
  openDialog({
    head, verb: chosen.verb, extra: both, sentences: view => chosen.tells(view),
    ready: () => !chosen.asks || chosen.asks.fits(input.value.trim()),
    holds: () => chosen.givesPassword, retries: () => chosen.asks,
    act: seenEpoch => chosen.act(seenEpoch, input.value.trim()),
  });
}

const typedName = m => ({ label: `Type ${m.name} to confirm`, fits: given => given === m.name });

function openMember(id) {
  const m = memberOf(lastView, id);
  openWork(`Manage ${m.name}`, worksOn(lastView, m));
}

function worksOn(view, m) {
  const path = `/v1/members/${m.id}`, leads = m.id === view.leader, list = [];
  if (m.maintenance) list.push({
    name: "End the maintenance", more: maintenanceWords(m), verb: "End the maintenance",
    tells: () => [["ok", `${called(m)} may lead and gets readers again; a stopped mysqld is started.`]],
    act: seenEpoch => ask("DELETE", `${path}/maintenance`, { seenEpoch }),
  });
  else list.push({
    name: "Maintenance", more: "for a limited time", verb: "Begin the maintenance",
    asks: { label: "For how many minutes", value: "60", fits: given => /^[1-9][0-9]{0,4}$/.test(given) && Number(given) <= 44640 },
    tells: () => [["ok", leads ? `${called(m)} hands over first, if another node can lead.` : `${called(m)} does not become leader.`],
      ["warning", "The node drops its readers and accepts no new ones. If you stop its mysqld, it stays down."],
      ["ok", "Maintenance ends automatically after that time."]],
    act: (seenEpoch, minutes) => ask("PUT", `${path}/maintenance`, { seenEpoch, forMilliseconds: Number(minutes) * 60000 }),
  });
  if (!leads && m.mysqld === "running" && !isGone(m)) list.push({
    name: "Restart mysqld", more: "clients of the leader are unaffected", verb: `Restart mysqld on ${m.name}`,
    tells: () => [["warning", `Readers on ${m.name} lose their connections.`], ["ok", "The restart ends when the node replicates."]],
    act: seenEpoch => ask("POST", `${path}/restart`, { seenEpoch }),
  });
  list.push(...backupWorks(view, m));
  if (!isAlone(view)) list.push({
    name: "Remove the node", more: "from the cluster, permanently", verb: `Remove ${m.name}`, asks: typedName(m),
    tells: () => [["critical", `${called(m)} leaves the cluster, and its mysqld is stopped. Its data is not deleted.`],
      ["warning", "The node can rejoin only with an empty directory."], ...leads ? [["warning", "A switchover runs first."]] : []],
    act: seenEpoch => ask("DELETE", path, { seenEpoch }),
  });
  return list;
}

const openCluster = () => openWork("Change the cluster", worksOnAll(lastView));

function worksOnAll(view) {
  const leader = leaderOf(view), list = [];
  if (!leader) return [{
    name: "Elect a leader", more: "also while failover is paused", verb: "Begin a failover",
    tells: () => [["ok", "No acknowledged commit is lost. If no node can lead without a loss, the election waits for one."]],
    act: seenEpoch => ask("POST", "/v1/failover", { seenEpoch }),
  }, lossyFailover(view)];
  list.push(...settingWorks(view));
  if (isAlone(view)) return list;
  const stop = `Stop the rolling ${view.rolling?.reboots ? "reboot" : "restart"}`;
  if (view.rolling?.underWay) list.push({
    name: stop, more: "after its current step", verb: stop,
    tells: () => [["ok", "The other nodes stay as they are."]], act: seenEpoch => ask("DELETE", "/v1/restart", { seenEpoch }),
  });
  else for (const all of [false, true]) list.push({
    name: all ? "Restart every mysqld" : "Restart for pending settings", more: "one after another", verb: "Begin the rolling restart",
    tells: () => [["ok", "Followers restart first. Then another node takes over, and the old leader's mysqld is restarted."],
      ["warning", "Writers are held briefly and reconnect once."]],
    act: seenEpoch => ask("POST", "/v1/restart", { seenEpoch, all, dryRun: false }),
  });
  list.push({
    name: "Add a node", more: "whose agent waits to be added", verb: "Add the node",
    asks: { label: "Node address, like 10.0.0.14", fits: given => /^\S+$/.test(given) },
    tells: () => [["ok", "The node is cloned from a follower; clients are unaffected."]],
    act: (seenEpoch, address) => ask("POST", "/v1/members", { seenEpoch, address }),
  }, {
    name: "Change the voter count", more: `${view.votersTarget ?? view.votersExpected} now`, verb: "Apply",
    asks: { label: "3, 5 or 7 voters", value: String(view.votersTarget ?? view.votersExpected), fits: given => /^[357]$/.test(given) },
    tells: () => [["ok", "The cluster chooses voters among the members that are ready, one at a time."]],
    act: (seenEpoch, count) => ask("PUT", "/v1/voters", { seenEpoch, count: Number(count) }),
  });
  list.push({
    name: "Test a failover", more: "a drill", verb: `Kill mysqld on ${leader.name}`, asks: typedName(leader),
    tells: () => [["critical", `mysqld on ${called(leader)} is killed. Writes stop until another node leads.`],
      ["ok", "The drill is refused if no other node could take over."]],
    act: seenEpoch => ask("POST", "/v1/drill", { seenEpoch, dryRun: false }),
  }, {
    name: "Force a failover", more: "without a handover", verb: `Fail over from ${leader.name}`, asks: typedName(leader),
    tells: () => [["critical", `For a leader that is known to be lost: clients of ${called(leader)} lose their connections.`],
      ["ok", "No acknowledged commit is lost. If no other node can lead without a loss, the election waits for one."]],
    act: seenEpoch => ask("POST", "/v1/failover", { seenEpoch }),
  }, lossyFailover(view));
  return list;
}

function settingWorks(view) {
  const settingsOf = now => Object.entries(now.configuration?.settings ?? {}), form = /^([A-Za-z][\w.-]*)\s*=\s*(.*)$/;
  const tells = now => [
    ["unknown", `Set now: ${settingsOf(now).map(([name, value]) => `${name} = ${value}`).join("; ") || "nothing, so the defaults apply"}.`],
    ["ok", "The leader's mysqld tests the change first; if it is rejected, nothing changes."],
    ["warning", "Non-dynamic settings take effect after a restart."]];
  const names = settingsOf(view).map(([name]) => name);
  return [{
    name: "Change a setting", more: "of mysqld, on all nodes", verb: "Apply", tells,
    asks: { label: "Name and value, like max_connections = 500", fits: given => form.test(given) },
    act: (seenEpoch, given) => {
      const [, name, value] = form.exec(given);
      return ask("PATCH", "/v1/config", { seenEpoch, set: { [name]: value } });
    },
  }, ...names.length === 0 ? [] : [{
    name: "Unset a setting", more: "so that its default applies", verb: "Unset", tells,
    asks: { label: "One of the names that are set now", fits: given => names.includes(given) },
    act: (seenEpoch, name) => ask("PATCH", "/v1/config", { seenEpoch, unset: [name] }),
  }]];
}

function lossyFailover(view) {
  const able = inOrder(view).filter(m => m.voter && !isGone(m) && m.id !== leaderOf(view)?.id);
  const named = given => able.filter(m => m.name === given);
  return {
    name: "Accept a loss of data", more: "a failover as the last resort", verb: "Fail over and lose data",
    asks: {
      label: able.length ? `Type the next leader's name: ${listed(able.map(m => m.name), "or")}` : "No eligible voter is reachable",
      fits: given => named(given).length === 1,
    },
    tells: () => [["critical", "That node leads with the data that it has. Acknowledged commits that it lacks are lost permanently."],
      ["warning", "If a missing machine or its disk can come back, start it instead."]],
    act: (seenEpoch, given) => ask("POST", "/v1/failover", { seenEpoch, to: named(given)[0].id, acceptDataLoss: true }),
  };
}

// Each purpose of an account, its tools, its rights, and what a schema changes.
const purposes = [
  ["reader", "people and reports", "read all your tables and views, and change nothing", "it may read only there"],
  ["exporter", "monitoring", "see status, sessions and their statements, but read no table of yours", "it may also run procedures there"],
  ["cdc", "readers of the binary log", "read all your tables and the binary log", "it may also change or drop everything there"],
  ["schema-change", "gh-ost, pt-online-schema-change", "read, change and drop all your tables, and read the binary log"],
  ["backup", "dumps", "read everything, including the hashes of passwords, and hold a global read lock"],
  ["operator", "a person who administers the databases", "read, change and drop all your data, and see sessions and accounts"]];

function openAccounts() {
  const asks = { label: "The account's name", fits: given => given.length > 0 };
  const once = ["warning", "The password is shown once, and is not stored anywhere."];
  openWork("Accounts for tools", [{
    name: "List the accounts", more: "also those made by SQL", verb: "List accounts", tells: () => [["ok", "This changes nothing."]],
    act: seenEpoch => ask("POST", "/v1/users/list", { seenEpoch, all: true }),
  }, ...purposes.map(([purpose, more, rights, withSchema]) => ({
    name: `Add one for ${purpose}`, more, verb: "Add the account", givesPassword: true,
    tells: () => [["warning", `It may ${rights}.${withSchema ? ` With a schema, ${withSchema}.` : ""}`], once],
    asks: withSchema ? { label: "NAME, or NAME, SCHEMA if the account needs a schema", fits: given => /^[^,]+(,[^,]+)?$/.test(given) } : asks,
    act: (seenEpoch, given) => {
      const [name, schema] = withSchema ? given.split(",").map(word => word.trim()) : [given];
      return ask("POST", "/v1/users", { seenEpoch, name, for: purpose, schema });
    },
  })), {
    name: "Change a password", more: "the cluster generates it", verb: "Change the password", asks, givesPassword: true,
    tells: () => [["warning", "The old password stops working, and the account's sessions are ended."], once],
    act: (seenEpoch, name) => ask("POST", "/v1/users/password", { seenEpoch, name }),
  }, {
    name: "Remove an account", more: "permanently", verb: "Remove the account", asks,
    tells: () => [["critical", "The account is removed, and its sessions on every node are ended."]],
    act: (seenEpoch, name) => ask("DELETE", "/v1/users", { seenEpoch, name }),
  }, {
    name: "Repair the application", more: "its account, as in a new cluster", verb: "Repair the account",
    tells: () => [["warning", "The account gets its rights back, and is unlocked. It keeps its password."]],
    act: seenEpoch => ask("POST", "/v1/users/repair", { seenEpoch }),
  }]);
}

const accountLines = said => said.password ? [`user: ${said.user}`, `password: ${said.password}`]
  : (said.users ?? []).map(u => `${u.name}${u.host ? `@${u.host}` : ""}: ${u.for}${u.schema ? `, schema ${u.schema}` : ""}`
    + `${u.maxConnections ? `, ${u.maxConnections} connections` : ""}${u.locked ? ", locked" : ""}`);
