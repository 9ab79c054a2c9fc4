import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "state",
  description:
    "the state is backed up, lost and restored: kills, corruption, wrong keys, other backends",
  tools: ["pulumi", "gofakes3", "kubectl", "talosctl", "helm"],
  programs: ["tests/drills/backups/state/main.ts"],
});
