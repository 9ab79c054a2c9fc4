import { programDrill } from "../../drills/harness/declaration";

export default programDrill({
  name: "buckets",
  description: "the real SeaweedFS as rendered loses no acknowledged upload in a power failure",
  tools: ["weed"],
  programs: ["features/buckets/drill/main.ts"],
});
