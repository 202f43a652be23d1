// Asking the cluster for something: the token of this tab, the request, and what the answer means.
const token = () => kept(sessionStorage, "mysqlha-token") ?? "";

// A token goes over TLS, or to this very machine; over a line that others hear it is never sent.
const lineIsSafe = location.protocol === "https:" || /^(127\.|localhost$|\[::1\]$)/.test(location.hostname);
const safePage = `https://${location.host}/census`;

// A browser sends no request at all if a header has other characters; this way the node refuses the token.
const credentials = () => lineIsSafe && token() ? { Authorization: `Bearer ${token().replace(/[^ -~]/g, "?")}` } : {};

// Why the node has refused to show the cluster to this tab; null: it has not. It is asked again when the token changes.
let refusal = null;

function keepToken(value) {
  refusal = null;
  kept(sessionStorage, "mysqlha-token", value || null);
  byId("forget").hidden = !token();
  if (!token()) hideLoad();
}

// A link may bring the token: /#token=TOKEN. Browsers send no fragment, and it leaves the address bar and the tab's history at once.
function takeLinkedToken() {
  const linked = new URLSearchParams(location.hash.slice(1)).get("token");
  if (linked === null) return;
  history.replaceState(null, "", location.pathname + location.search);
  if (linked) keepToken(linked);
}

// Returns null if the node does not answer or refuses.
async function fetchJson(path) {
  const answer = await fetch(path, { headers: credentials(), cache: "no-store", signal: AbortSignal.timeout(30000) }).catch(() => null);
  return answer?.ok ? answer.json().catch(() => null) : null;
}

// One request. outcome: done, refused or unknown; or token: who asks has none that may.
async function ask(method, path, body) {
  const headers = { ...credentials(), Accept: "application/json", "Content-Type": "application/json" };
  let answer, said;
  try {
    answer = await fetch(path, { method, headers, body: JSON.stringify(body), cache: "no-store", signal: AbortSignal.timeout(130000) });
    said = await answer.json();
  } catch (error) {
    if (answer && !answer.ok) return { outcome: "refused", code: "no-reason", text: `the node answered with status ${answer.status}` };
    return { outcome: "unknown", code: "no-answer", text: `no response (${error.message})` };
  }
  const code = String(said?.reason?.code ?? said?.code ?? "");
  const words = String(said?.reason?.text ?? said?.detail ?? `the node answered with status ${answer.status}`);
  if (["done", "refused", "unknown"].includes(said?.outcome)) return { ...said, code, text: words };
  if (answer.status === 401 || answer.status === 403) return { outcome: "token", code, text: words };
  return { outcome: answer.status === 504 ? "unknown" : "refused", code, text: words };
}
