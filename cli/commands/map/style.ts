const light = `color-scheme: light;
--page: #f5f7fb; --dot: #d9dfea; --card: #fff; --line: #d5dbe6; --wire: #76839a; --text: #172033; --muted: #525e73;
--vps: #1d5fd1; --home: #0b7468; --app: #6d35d6; --service: #0b63a8; --system: #66738a;
--up: #12713a; --degraded: #8a5200; --down: #bd1c2c; --shadow: #17203314;`;

const dark = `color-scheme: dark;
--page: #0b101b; --dot: #1c2536; --card: #151d2d; --line: #2b364b; --wire: #6b7a96; --text: #e8edf6; --muted: #9eabc2;
--vps: #6ea8ff; --home: #45d4bd; --app: #c0a2ff; --service: #6cc4ff; --system: #8b99b3;
--up: #55d98a; --degraded: #f5bd4f; --down: #ff8791; --shadow: #0006;`;

const tint = (color: string, percent: number, base = "var(--card)"): string =>
  `color-mix(in srgb, var(--${color}) ${percent}%, ${base})`;

const base = `
:root { ${light} }
@media screen and (prefers-color-scheme: dark) { :root { ${dark} } }
* { box-sizing: border-box; margin: 0; padding: 0; min-width: 0; }
html { scroll-padding-bottom: 45vh; }
body { font: 0.875rem/1.4 Inter, system-ui, sans-serif; color: var(--text); overflow-wrap: anywhere;
  background: radial-gradient(var(--dot) 1px, transparent 1px) 0 0 / 22px 22px, var(--page); }
header, main, footer { max-width: 90rem; margin: auto; padding: 0 clamp(0.75rem, 2.5vw, 2rem); }
ul { list-style: none; }
b { font-weight: 600; }
h1 { font-size: 1.75rem; line-height: 1.2; letter-spacing: -0.02em; }
h2 { font-size: 1rem; font-weight: 650; }
button { font: inherit; color: inherit; background: none; border: 0; cursor: pointer; text-align: left; min-height: 1.5rem; }
:focus-visible { outline: 2px solid var(--text); outline-offset: 2px; }
.icon { width: 1.25em; height: 1.25em; flex: none; fill: none; stroke: currentColor; stroke-width: 1.8; stroke-linecap: round; stroke-linejoin: round; }
.detail, .hint, .reason, summary, dt, footer { color: var(--muted); }
.detail, summary, dt, footer { font-size: 0.75rem; }
.title { display: flex; flex-wrap: wrap; align-items: center; justify-content: space-between; gap: 0 1rem; }
header { display: flex; flex-wrap: wrap; justify-content: space-between; align-items: center; gap: 0.75rem 2rem; padding-block: 1.5rem 1rem; }
header p { color: var(--muted); }
header .hint { font-size: 0.75rem; }
dl { display: flex; flex-wrap: wrap; gap: 0.5rem clamp(1rem, 3vw, 2.25rem); }
dl div { display: flex; flex-direction: column-reverse; }
dd { font-size: clamp(1.05rem, 3vw, 1.375rem); font-weight: 650; line-height: 1.2; }
.note { margin-bottom: 1rem; padding: 0.5rem 0.75rem; border-left: 3px solid var(--degraded); background: var(--card); }
footer { padding-block: 1rem 2rem; }
[data-state=up] { --state: var(--up); --sign: "✓"; }
[data-state=degraded] { --state: var(--degraded); --sign: "◐"; }
[data-state=moves] { --state: var(--degraded); --sign: "↻"; }
[data-state=down] { --state: var(--down); --sign: "✕"; }
.state { color: var(--state); font-weight: 600; white-space: nowrap; }
.state::before { content: var(--sign) / ""; display: inline-block; width: 1.2em; }`;

const diagram = `
.diagram { display: flex; justify-content: center; }
.place { display: flex; flex-direction: column; flex: var(--columns) 1 4rem; max-width: calc(var(--columns) * 22rem + 6rem); }
.place:only-child { max-width: calc(var(--columns) * 22rem + 22rem); }
.place.vps { min-width: min(23rem, 100%); }
.vps { --site: var(--vps); } .home { --site: var(--home); }
.columns-1 { --columns: 1; } .columns-2 { --columns: 2; } .columns-3 { --columns: 3; } .columns-4 { --columns: 4; }
.clients { display: flex; justify-content: center; align-items: end; gap: 0.75rem; min-height: 4.5rem; }
.clients li::after { content: ""; display: block; width: 10px; height: 1.25rem; margin: auto; background: var(--wire);
  clip-path: polygon(40% 0, 60% 0, 60% 62%, 100% 62%, 50% 100%, 0 62%, 40% 62%); print-color-adjust: exact; }
.client { display: grid; grid-template-columns: auto auto; align-items: center; gap: 0 0.6rem; padding: 0.4rem 0.9rem 0.4rem 0.7rem;
  border: 1px solid var(--line); border-radius: 0.75rem; background: var(--card); }
.client b { overflow-wrap: normal; }
.client .icon { grid-row: span 2; font-size: 1.1rem; color: var(--site); }
.ports { font-size: 0.75rem; color: var(--muted); }
.site { flex: 1; display: flex; flex-direction: column; gap: 0.6rem; padding: 0.75rem; border-radius: 1rem;
  border: 1.5px solid ${tint("site", 60, "var(--page)")}; background: ${tint("site", 6, "var(--page)")}; }
.site > .title { padding-inline: 0.25rem; }
.site h2 button, .host > p button { display: inline-flex; align-items: center; gap: 0.45rem; font-weight: 650; }
.site h2 button { color: var(--site); font-size: 1.0625rem; }
.site h2 button:hover, .host > p button:hover { text-decoration: underline; }
.hosts { flex: 1; display: flex; flex-wrap: wrap; gap: 0.6rem; }
.host { flex: var(--columns) 1 calc(var(--columns) * 11rem); display: flex; flex-direction: column; gap: 0.35rem; padding: 0.35rem 0.6rem 0.6rem;
  border: 1.5px dashed ${tint("site", 50, "var(--page)")}; border-radius: 0.8rem; }
.host > p { display: flex; flex-wrap: wrap; align-items: center; gap: 0 0.6rem; }
.nodes { flex: 1; display: grid; grid-template-columns: repeat(auto-fit, minmax(min(10.5rem, 100%), 1fr)); gap: 0.6rem; }
.node { position: relative; display: flex; flex-direction: column; gap: 0.3rem; padding: 0.6rem 0.75rem 0.4rem;
  border: 1px solid var(--line); border-radius: 0.65rem; background: var(--card); box-shadow: 0 2px 8px var(--shadow); }
.node:hover { border-color: var(--site); }
.node > button { font-weight: 650; }
.node > button::after { content: ""; position: absolute; inset: 0; z-index: 1; border-radius: 0.65rem; }
.node > button:focus-visible { outline: 0; }
.node > button:focus-visible::after { outline: 2px solid var(--text); outline-offset: 2px; }
.roles { font-size: 0.6875rem; font-weight: 650; letter-spacing: 0.05em; text-transform: uppercase; color: var(--site); margin-top: -0.3rem; }
.roles span { white-space: nowrap; }
.roles span + span::before { content: "· " / ""; }
.failed { display: none; color: var(--down); }
.bar { width: 100%; height: 6px; margin-top: 0.2rem; border-radius: 3px; background: var(--line); print-color-adjust: exact; }
.app { --kind: var(--app); } .service { --kind: var(--service); } .system { --kind: var(--system); }
rect { fill: var(--kind); }
.chips, .legend { display: flex; flex-wrap: wrap; gap: 0.25rem; }
.chips { margin-block: 0.2rem; }
.chip { padding: 0.1rem 0.45rem; border-radius: 0.35rem; font-size: 0.75rem; font-weight: 550; color: var(--kind);
  background: ${tint("kind", 10)}; border: 1px solid ${tint("kind", 35)}; }
.chip.app { border-radius: 1rem; padding-inline: 0.55rem; }
.chip.system { color: var(--muted); font-weight: 400; }
.chip[data-state]:not([data-state=up]) { --kind: var(--state); color: var(--state); }
.chip[data-state]:not([data-state=up])::before { content: var(--sign) " "; font-weight: 800; }
details { position: relative; z-index: 2; margin-top: auto; }
summary { cursor: pointer; line-height: 1.5rem; }
.legend { justify-content: end; margin-block: 0.6rem; }
.link { flex: 0 0 8.5rem; display: grid; place-items: center; margin-top: 4.5rem; print-color-adjust: exact;
  background: linear-gradient(90deg, var(--vps), var(--home)) center / 100% 3px no-repeat; }
.link button { display: grid; justify-items: center; padding: 0.5rem; text-align: center; font-size: 0.8125rem;
  border: 1px solid var(--wire); border-radius: 0.75rem; background: var(--card); }
.link button:hover { border-color: var(--text); }
.lost, .lost:hover { border-color: var(--down); box-shadow: none;
  background: repeating-linear-gradient(135deg, ${tint("down", 8)} 0 7px, var(--card) 7px 14px); }
.lost .failed { display: inline; }
.chip[data-in] { border: 1px dashed; border-radius: 1rem; background: none; }
.lost .chips .chip[data-state]:not([data-state=down]) { --kind: var(--system); color: var(--muted); text-decoration: line-through; }
.lost .chips .chip[data-state]:not([data-state=down])::before { content: none; }
.lost rect { fill: var(--wire); }
.site:has(> .title [aria-pressed=true]), .host:has(> p [aria-pressed=true]) { --site: var(--down); }
.link:has([aria-pressed=true]) { background-image: repeating-linear-gradient(90deg, var(--down) 0 5px, transparent 5px 10px); }
.link [aria-pressed=true], .link [aria-pressed=true]:hover { color: var(--down); border-color: var(--down); }`;

const panels = `
.impact, .card { padding: 0.85rem 1rem; border: 1px solid var(--line); border-radius: 1rem; background: var(--card); }
body:not([data-shows=now]) .impact { position: sticky; z-index: 3; bottom: 0.5rem; max-height: 42vh; overflow: auto; border-color: var(--wire); box-shadow: 0 0 24px var(--shadow); }
.impact button { padding: 0 0.7rem; border: 1px solid var(--wire); border-radius: 1rem; font-size: 0.75rem; }
.services { display: grid; grid-template-columns: repeat(auto-fit, minmax(8rem, 1fr)); gap: 0.5rem; margin-top: 0.6rem; }
.services li { display: flex; flex-wrap: wrap; align-content: start; align-items: baseline; justify-content: space-between; gap: 0 0.4rem; padding: 0.4rem 0.65rem;
  border-radius: 0.5rem; border-left: 3px solid var(--state); background: ${tint("state", 8)}; }
.services b { width: 100%; }
@media screen and (min-width: 30.01rem) { .services .detail { width: 100%; } }
.services .state { font-size: 0.8125rem; }
.affected { display: grid; gap: 0.2rem; margin-top: 0.7rem; }
.affected li { display: grid; grid-template-columns: 6.25rem 1fr; }
.impact p.detail, .card p { margin-top: 0.6rem; }
.cards { display: flex; flex-wrap: wrap; align-items: start; gap: 1rem; margin-top: 1.5rem; }
.card { flex: 1 1 22rem; }
.card.wide { flex-basis: 100%; }
.scroll { overflow-x: auto; margin-top: 0.4rem; }
table { width: 100%; border-collapse: collapse; font-size: 0.8125rem; overflow-wrap: break-word; }
th, td { padding: 0.3rem 0.75rem 0.3rem 0; text-align: left; vertical-align: top; font-weight: 400; }
thead th { color: var(--muted); font-size: 0.75rem; }
tbody tr { border-top: 1px solid var(--line); }
.wide tbody th { white-space: nowrap; }
tbody tr.below { border-top: 0; }
.below td { padding-top: 0; }
.below span { display: block; position: sticky; left: 0; width: fit-content; max-width: calc(100vw - 6rem); font-size: 0.75rem; color: var(--muted); }
a { color: var(--service); }
.cost tr > :last-child { font-variant-numeric: tabular-nums; text-align: right; padding-right: 0; white-space: nowrap; }`;

const media = `
@media (max-width: 56rem) {
  .diagram { flex-direction: column; }
  .place, .place:only-child { flex: none; max-width: none; }
  .clients { min-height: 0; gap: 0.4rem; }
  .link { flex: none; margin: 0; padding-block: 1rem; background: linear-gradient(var(--vps), var(--home)) center / 3px 100% no-repeat; }
  .link:has([aria-pressed=true]) { background-image: repeating-linear-gradient(var(--down) 0 5px, transparent 5px 10px); }
  .link button { display: flex; align-items: center; gap: 0.5rem; text-align: left; }
  .link + .place { flex-direction: column-reverse; }
  .link + .place .clients li { display: flex; flex-direction: column-reverse; }
  .link + .place .clients li::after { rotate: 180deg; }
}
@media (max-width: 30rem) {
  .client { display: flex; flex-direction: column; padding-inline: 0.6rem; text-align: center; overflow-wrap: normal; }
  .services { gap: 0.3rem; }
  .services li { padding: 0.2rem 0.5rem; font-size: 0.8125rem; }
}
@media print {
  @page { margin: 12mm; }
  html { font-size: 11px; }
  .card { flex-basis: 18rem; }
  body { background: none; }
  header, main, footer { padding-inline: 0; }
  .node, .card, .impact { break-inside: avoid; box-shadow: none; }
  body:not([data-shows=now]) .impact { position: static; max-height: none; box-shadow: none; }
  .hint, .impact button { display: none; }
  details { margin-top: 0; }
  .scroll { overflow: visible; }
}`;

/** The style sheet of the page. Every state has a sign or a word besides its color. */
export const style = [base, diagram, panels, media].join("\n");
