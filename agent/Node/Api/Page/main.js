// Asks once a second while somebody looks; draws what came.
let lastView = null, lastAnswer = null;

function live(isOn) {
  const ago = lastAnswer === null ? "no answer yet" : `no answer for ${span((Date.now() - lastAnswer) / 1000)}`;
  dress(byId("live"), `live ${isOn ? "on" : "off"}`);
  text("live-text", isOn ? "live" : ago);
  document.body.classList.toggle("stale", !isOn && lastAnswer !== null && Date.now() - lastAnswer > 2500);
}

const parts = [drawVerdict, drawCards, drawFacts, drawTopology, drawChange, drawMembers, drawLoadChoice, drawEpochs, drawDetails,
  drawDialog, refreshConnect, refreshTrends];

function take(view) {
  document.body.classList.remove("closed");
  lastView = view;
  lastAnswer = Date.now();
  parts.forEach(part => part(view));
  live(true);
}

async function askView() {
  const sent = token();
  const answer = await fetch("/view", { headers: credentials(), cache: "no-store", signal: AbortSignal.timeout(3000) });
  if (answer.ok) return take(await answer.json());
  if (answer.status !== 401 && answer.status !== 403) throw new Error(`status ${answer.status}`);
  const said = await answer.json();
  if (sent === token()) refusal = said;
}

async function refresh() {
  if (!document.hidden) {
    try {
      if (!refusal) await askView();
      // What a forgotten or revoked token has shown must not stay on the screen.
      if (refusal && lastView && !byId("dialog").open) return void location.reload();
      if (refusal) await refreshCensus();
    } catch (error) {
      console.warn(`refresh failed: ${error.message}`);
      live(false);
      const seconds = (Date.now() - lastAnswer) / 1000;
      if (lastView && seconds > 2.5) drawSilence(lastView, seconds);
      else if (refusal && seconds > 2.5) drawHead("unknown", "This node does not answer: cluster state unknown");
    }
  }
  setTimeout(refresh, 1000);
}

takeLinkedToken();
addEventListener("hashchange", () => { takeLinkedToken(); startEvents(); });
startScheme();
startDialog();
drawLegend();
listenToReader();
startEvents();
byId("epochs-older").addEventListener("click", () => { allEpochs = true; if (lastView) drawEpochs(lastView); });
const fit = () => [drawTopology, drawChange].forEach(part => lastView && part(lastView));
new ResizeObserver(fit).observe(byId("topology"));
byId("load-node").addEventListener("change", pickNode);
byId("load-ask").addEventListener("click", () => openLoad("Load", "shows no row values", askLoad));
byId("slow-ask").addEventListener("click", () => openLoad("Slow log", "shows statements with their values", askSlowLog));
byId("work").addEventListener("click", openCluster);
byId("accounts").addEventListener("click", openAccounts);
byId("history").open = innerWidth > narrow;
startConnect();
startBackups();
startTrends();
refresh();
