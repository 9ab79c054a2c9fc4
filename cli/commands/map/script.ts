/** Shows the scenario that the fragment of the URL names. It writes attributes only, never markup. */
export const script = `
const all = (selector) => [...document.querySelectorAll(selector)];
let current;
function show(id) {
  const scenarios = all("[data-scenario]");
  const shown = scenarios.find((one) => one.dataset.scenario === id) ?? scenarios[0];
  current = document.body.dataset.shows = shown.dataset.scenario;
  const failed = shown.dataset.nodes.split(" ");
  const states = shown.dataset.states.split(" ");
  for (const one of scenarios) one.hidden = one !== shown;
  for (const one of all("[aria-pressed]")) one.setAttribute("aria-pressed", one.dataset.fails === current);
  for (const one of all("[data-in]")) one.hidden = one.dataset.in !== current;
  for (const one of all("[data-node]")) one.classList.toggle("lost", failed.includes(one.dataset.node));
  for (const one of all("[data-workload]")) {
    const own = one.dataset.workload.split(" ").map((index) => states[index]);
    one.dataset.state = ["down", "moves", "degraded", "up"].find((state) => own.includes(state));
  }
}
function select(id) {
  show(id);
  history.replaceState(null, "", current === "now" ? location.href.split("#")[0] : "#" + current);
}
addEventListener("click", ({ target }) => {
  const id = target.closest("[data-fails]")?.dataset.fails;
  if (id === undefined) return;
  // The button "Reset" disappears.
  if (id === "now") all("[aria-pressed=true]")[0]?.focus({ preventScroll: true });
  select(id === current ? "now" : id);
});
addEventListener("keydown", ({ key }) => key === "Escape" && select("now"));
addEventListener("hashchange", () => show(location.hash.slice(1)));
let folded = [];
addEventListener("beforeprint", () => {
  folded = all("details:not([open])");
  for (const one of folded) one.open = true;
});
addEventListener("afterprint", () => {
  for (const one of folded) one.open = false;
});
show(location.hash.slice(1));
`;
