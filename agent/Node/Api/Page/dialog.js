// What a person asks for goes through here: it is named in plain words, asked about first, done once, and answered.
let action = null; // what the open dialog is about; null: none is open

// wanted: head, verb, sentences(view), act(epoch); and, where there are any, extra (a node), check(epoch) (a dry run), ready(),
// holds() (its answer is shown only once, so the dialog stays open for it), retries() (a refused input can be corrected).
function openDialog(wanted) {
  if (byId("dialog").open) return;
  action = { ...wanted, seenEpoch: lastView?.epoch ?? 0, busy: false, over: false, safe: wanted.check === undefined, turn: 0 };
  text("dialog-head", action.head);
  const body = byId("dialog-body");
  delete body.dataset.shown;
  body.replaceChildren();
  if (action.extra) body.append(action.extra);
  body.append(make("ul", "sentences"));
  byId("token").value = "";
  sayAnswer(null);
  showToken(!token() || refusal !== null);
  text("dialog-do", action.verb);
  text("dialog-close", "Dismiss");
  drawDialog(lastView);
  byId("dialog").showModal();
  const first = body.querySelector("input:checked, input:not([type=radio])");
  (first ?? byId(byId("dialog-token").hidden ? "dialog-close" : "token")).focus();
  checkAction();
}

function drawDialog(view) {
  if (!action || action.over || action.busy) return;
  const list = byId("dialog-body").querySelector(".sentences");
  show(list, action.sentences(view).map(([tone, words]) => {
    const line = make("li", tone);
    line.append(sign(tone), make("span", "", words));
    return line;
  }));
  if (view && view.epoch !== action.seenEpoch && !action.late) {
    action.late = true;
    sayAnswer("warning", "The epoch changed meanwhile",
      `Epoch ${action.seenEpoch} is now ${view.epoch}: close this dialog, check the cluster and retry.`);
  }
  readyAction();
}

const isHeld = () => Boolean(action?.busy && action.holds?.());

function readyAction() {
  const able = action && !action.busy && !action.over && !action.late && action.safe && lineIsSafe && (action.ready === undefined || action.ready());
  byId("dialog-do").disabled = !able;
  byId("dialog-do").hidden = Boolean(action?.over);
  byId("dialog-close").disabled = isHeld();
}

// Over a line that others hear nothing is asked for; the page says by which one it can be.
function showToken(wanted) {
  byId("dialog-token").hidden = !wanted || !lineIsSafe;
  byId("dialog-line").hidden = lineIsSafe;
  byId("dialog-https").href = safePage;
  text("dialog-https", safePage);
}

// Whether it could be done now, asked before it is offered. An answer to an earlier question is not taken.
async function checkAction() {
  const mine = action, turn = ++mine.turn;
  if (!mine.check) return;
  mine.safe = false;
  readyAction();
  sayAnswer("unknown", "Checking whether the action is possible …", "");
  const said = await mine.check(mine.seenEpoch);
  if (action !== mine || mine.turn !== turn || mine.late) return;
  if (said.outcome === "done") {
    mine.safe = true;
    sayAnswer("ok", "The action is possible now", said.text);
  } else if (said.outcome === "token") {
    needToken(said);
    mine.safe = true; // who judges it is the cluster, once there is a token
  } else {
    const refused = said.outcome === "refused";
    const head = refused ? "The action is not possible now" : "The check was inconclusive";
    sayAnswer(refused ? "critical" : "warning", head, said.text);
  }
  readyAction();
}

function needToken(said) {
  const isTooWeak = ["token-missing", "role-missing"].includes(said.code);
  sayAnswer("warning", isTooWeak ? "An operator token is required" : "The token was rejected", said.text);
  showToken(true);
  if (lineIsSafe) byId("token").focus();
}

function sayAnswer(tone, head, words, lines = []) {
  const box = byId("dialog-answer");
  box.hidden = tone === null;
  if (tone === null) return box.replaceChildren();
  dress(box, `answer ${tone}`);
  const said = make("div");
  said.append(make("strong", "", head), make("p", "", words), ...lines.map(line => make("p", "mono", line)));
  box.replaceChildren(sign(tone), said);
}

async function doAction() {
  const mine = action;
  if (!mine || mine.busy || mine.over || byId("dialog-do").disabled) return; // asked once, however often it is pressed
  const given = byId("token").value.trim(), before = token();
  if (given) keepToken(given);
  byId("token").value = "";
  mine.busy = true;
  readyAction();
  showToken(false);
  sayAnswer("unknown", "Request sent; waiting for the result …", "");
  const said = await mine.act(mine.seenEpoch);
  if (given && said.outcome === "token") keepToken(before); // a reader who mistypes keeps the page
  if (action !== mine) return;
  mine.busy = false;
  if (said.outcome === "token") {
    needToken(said);
    return readyAction();
  }
  mine.over = said.outcome !== "refused" || !mine.retries?.();
  const hasBegun = ["backup-begun", "proof-begun"].includes(said.code); // it may still fail
  const done = hasBegun ? ["unknown", "Started; the result appears under Backups"] : ["ok", "Done"];
  const [tone, head] = { done, refused: ["critical", "Refused; nothing was changed"],
    unknown: ["warning", "Outcome unknown: check the cluster before you retry"] }[said.outcome];
  sayAnswer(tone, head, said.text, accountLines(said));
  if (said.password) offerPassword(said.password);
  text("dialog-close", "Close");
  readyAction();
  byId(mine.over ? "dialog-close" : "typed").focus();
}

function offerPassword(password) {
  const lines = byId("dialog-answer").lastElementChild, value = make("span", "", password);
  lines.lastElementChild.replaceChildren("password: ", value);
  lines.append(button("Copy the password", "plain small", () => copyText(value)));
}

function startDialog() {
  const dialog = byId("dialog");
  addEventListener("keydown", event => { if (event.key === "Escape" && isHeld()) event.preventDefault(); });
  byId("dialog-close").addEventListener("click", () => dialog.close());
  byId("dialog-form").addEventListener("submit", event => { event.preventDefault(); doAction(); });
  dialog.addEventListener("close", () => {
    if (dialog.open) return; // the next one, already
    action = null;
    sayAnswer(null); // it may show a password
    byId("token").value = "";
    byId("dialog-body").replaceChildren();
  });
  byId("forget").addEventListener("click", () => keepToken(""));
  keepToken(token());
}

// A token for looking.
function openToken() {
  openDialog({
    head: "Enter a token", verb: "View", sentences: () => [["unknown", "With a token, this page shows the whole cluster."]],
    act: async () => {
      const answer = await fetch("/view", { headers: credentials(), cache: "no-store" }).catch(() => null);
      if (!answer) return { outcome: "unknown", text: "no response" };
      const said = await answer.json().catch(() => null);
      if (answer.status === 401 || answer.status === 403) return { outcome: "token", code: said?.code, text: said?.detail ?? "" };
      startEvents();
      return { outcome: "done", text: "The page shows the cluster now." };
    },
  });
}
