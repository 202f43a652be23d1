// The charts of the last hour, day or week.
const minuteMs = 60000, hourMs = 60 * minuteMs;

// every: the distance of the points. ticks: the possible distances of the time axis' labels, in minutes.
const ranges = {
  hour: { length: hourMs, every: 10000, ticks: [15, 30], words: "Means of 10 seconds" },
  day: { length: 24 * hourMs, every: 5 * minuteMs, ticks: [360, 720], words: "Means of 5 minutes" },
  week: { length: 168 * hourMs, every: 5 * minuteMs, ticks: [1440, 2880, 4320], words: "Means of 5 minutes" },
};

// top: a round end of the axis for the highest value.
const roundTop = value => [1, 2, 3, 4, 6, 8, 10].map(f => f * 10 ** Math.floor(Math.log10(value))).find(top => top >= value);
const chartUnits = {
  count: { words: figure, tick: v => v.toLocaleString("en", { notation: "compact" }), top: v => roundTop(Math.max(v, 4)) },
  share: { words: percentWords, top: () => 1 },
  bytes: { words: size, top: v => 2 ** Math.ceil(Math.log2(Math.max(v, 2 ** 20))) },
  seconds: { words: span, top: v => roundTop(Math.max(v, 2)) },
};

// Title, unit, and the name of each line by its property in a point.
const curves = [
  ["Writes per second", chartUnits.count, { writes: "transactions" }],
  ["Reads per second", chartUnits.count, { reads: "rows" }],
  ["Clients", chartUnits.count, { clients: "connections" }],
  ["CPU of mysqld", chartUnits.share, { cpu: "leader", followerCpu: "busiest follower" }],
  ["Memory of mysqld", chartUnits.bytes, { memory: "leader" }],
  ["Disk I/O per second", chartUnits.bytes, { ioWritten: "written", ioRead: "read" }],
  ["Data", chartUnits.bytes, { dataBytes: "tables", binlogBytes: "binary logs" }],
  ["Fullest disk", chartUnits.share, { diskUsed: "used" }],
  ["Lag", chartUnits.seconds, { lagSeconds: "slowest follower" }],
];

const plot = { left: 52, top: 8, bottom: 72, height: 92 };
let chosenRange = "hour", trendsDue = 0;
let trends = null; // range, points, and the time of the last one
let pointedAt = null; // the time under the pointer
let pressedAt = null, chosenSpan = null; // where a drag began; the span that is marked in all charts

const xOf = (time, width) => width - 2 - (trends.end - time) / trends.range.length * (width - 2 - plot.left);

// The curve has a gap where a value is unknown, or where the agent did not run. "h0" makes a single point visible.
function curveOf(property, top, width) {
  let path = "", before = -Infinity;
  for (const point of trends.points) {
    if (point[property] != null) {
      const y = plot.bottom - Math.min(point[property] / top, 1) * (plot.bottom - plot.top);
      const place = `${xOf(point.time, width).toFixed(1)} ${y.toFixed(1)}`;
      path += point.time - before < trends.range.every * 2.5 ? `L${place}` : `M${place}h0`;
    }
    before = point[property] == null ? -Infinity : point.time;
  }
  return path;
}

// Labels stand at round local times.
function timeAxis(width) {
  const { length, ticks } = trends.range, parts = [], at = new Date(trends.end - length);
  const minutes = ticks.find(t => t * minuteMs / length * (width - plot.left) >= 36) ?? ticks.at(-1);
  for (at.setHours(0, 0, 0, 0); at <= trends.end; at.setMinutes(at.getMinutes() + minutes)) {
    const x = xOf(at, width), words = minutes < 1440 ? clock(at).slice(0, 5) : at.toLocaleDateString("en", { weekday: "short" });
    if (x < plot.left) continue;
    parts.push(draw("path", { class: "grid", d: `M${x} ${plot.top}V${plot.bottom + 4}` }),
      draw("text", { class: "time", x: Math.min(x, width - 10), y: plot.height - 4 }, words));
  }
  return parts;
}

function drawChart(svg, [name, unit, lines]) {
  const width = svg.clientWidth, properties = Object.keys(lines);
  const highest = Math.max(0, ...properties.flatMap(property => trends.points.map(p => p[property] ?? 0))), top = unit.top(highest);
  svg.setAttribute("aria-label", `${name}: at most ${unit.words(highest)}`);
  svg.replaceChildren(...timeAxis(width), ...[0, 0.5, 1].flatMap(share => {
    const y = plot.bottom - share * (plot.bottom - plot.top);
    return [draw("path", { class: "grid", d: `M${plot.left} ${y}H${width}` }),
      draw("text", { class: "value", x: plot.left - 6, y: y + 4 }, share ? (unit.tick ?? unit.words)(share * top) : "0")];
  }), ...properties.map((property, index) => draw("path", { class: `series s${index}`, d: curveOf(property, top, width) })).reverse(),
  draw("path", { class: "chosen-span" }), draw("path", { class: "cursor" }));
}

function markSpan(times) {
  chosenSpan = times;
  for (const mark of byId("trends").querySelectorAll(".chosen-span")) {
    const width = mark.parentNode.clientWidth;
    const [left, right] = (times ?? []).map(time => Math.min(Math.max(xOf(time, width), plot.left), width));
    mark.setAttribute("d", times ? `M${left} ${plot.top}H${right}V${plot.bottom}H${left}Z` : "");
  }
}

function chooseSpan(since, until) {
  markSpan([since, until]);
  openPast(since, until);
}

// The figures above the charts are those under the pointer, or else the newest.
function drawReadings() {
  const time = pointedAt ?? trends.end, distance = p => Math.abs(p.time - time);
  const nearest = trends.points.reduce((a, b) => distance(a) < distance(b) ? a : b, { time: Infinity });
  const point = distance(nearest) <= trends.range.length / 100 ? nearest : { time };
  const memorySize = leaderOf(lastView)?.usage?.memorySize, width = byId("trends").querySelector("svg").clientWidth;
  text("trends-state", trends.points.length ? `${trends.range.words}; figures of ${moment(new Date(point.time))}` : "No measurements yet");
  curves.forEach(([, unit, lines], index) => {
    const box = byId("trends").children[index];
    show(box.querySelector("p"), Object.entries(lines).map(([property, name], line) => {
      const reading = make("span", `reading s${line}`);
      reading.append(make("strong", "", point[property] == null ? "–" : unit.words(point[property])),
        property === "memory" && memorySize ? ` of ${size(memorySize)}` : ` ${name}`);
      return reading;
    }));
    box.querySelector(".cursor").setAttribute("d", pointedAt === null ? "" : `M${xOf(point.time, width)} ${plot.top}V${plot.bottom}`);
  });
}

function drawTrends() {
  if (!trends) return;
  byId("trends-panel").hidden = false;
  byId("trends").querySelectorAll("svg").forEach((svg, index) => drawChart(svg, curves[index]));
  markSpan(chosenSpan);
  drawReadings();
}

async function refreshTrends() {
  if (performance.now() < trendsDue) return;
  const name = chosenRange;
  trendsDue = performance.now() + ranges.hour.every;
  const points = await fetchJson(`/v1/trends?range=${name}`);
  if (!points || name !== chosenRange) return;
  if (points.length > 1) trendsDue = performance.now() + ranges[name].every;
  for (const point of points) point.time = Date.parse(point.at);
  trends = { range: ranges[name], points, end: points.at(-1)?.time ?? Date.now() };
  for (const choice of byId("ranges").children) choice.setAttribute("aria-pressed", choice.textContent === begun(name));
  drawTrends();
}

function pointAt(event) {
  const box = event.currentTarget.getBoundingClientRect(), back = (box.right - 2 - event.clientX) / (box.width - 2 - plot.left);
  pointedAt = event.type === "pointerleave" || back > 1 ? null : trends.end - Math.max(back, 0) * trends.range.length;
  drawReadings();
}

// A drag of a few pixels is a tap, which only shows the figures. A drag to the right end includes what has happened since the last point.
function dragSpan(event) {
  const svg = event.currentTarget, box = svg.getBoundingClientRect(), perPixel = trends.range.length / (box.width - 2 - plot.left);
  const time = trends.end - Math.min(Math.max((box.right - 2 - event.clientX) * perPixel, 0), trends.range.length);
  if (event.type === "pointerdown" && event.button === 0) {
    pressedAt = { time, marked: chosenSpan };
    return svg.setPointerCapture(event.pointerId);
  }
  if (pressedAt === null) return;
  const since = Math.min(pressedAt.time, time), until = Math.max(pressedAt.time, time);
  const isDrag = until - since >= 4 * perPixel && event.type !== "pointercancel";
  markSpan(isDrag ? [since, until] : pressedAt.marked);
  if (event.type === "pointermove") return;
  pressedAt = null;
  if (isDrag) chooseSpan(since, until < trends.end ? until : until + trends.range.every);
}

function startTrends() {
  startPast();
  chosenRange = Object.keys(ranges).find(name => name === kept(localStorage, "mysqlha-range")) ?? chosenRange;
  byId("ranges").append(...Object.keys(ranges).map(name => button(begun(name), "plain small", () => {
    kept(localStorage, "mysqlha-range", name);
    chosenRange = name;
    trendsDue = 0;
    refreshTrends();
  })));
  byId("trends").append(...curves.map(([name]) => {
    const box = make("div", "curve"), svg = draw("svg", { height: plot.height, role: "img" });
    for (const type of ["pointerdown", "pointermove", "pointerleave"]) svg.addEventListener(type, pointAt);
    for (const type of ["pointerdown", "pointermove", "pointerup", "pointercancel"]) svg.addEventListener(type, dragSpan);
    box.append(make("h3", "", name), make("p"), svg);
    return box;
  }));
  addEventListener("resize", drawTrends);
}
