import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "buckets",
  description:
    "the real SeaweedFS as rendered loses no acknowledged upload in a power failure, and closes a deleted Bucket",
  tools: ["weed", "control-plane", "kubectl"],
  programs: ["tests/drills/features/buckets/main.ts"],
});
