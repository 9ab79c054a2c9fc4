import { programDrill } from "../../drills/harness/declaration";

export default programDrill({
  name: "devices",
  description: "the plugin of DEVICE_PLUGIN gives stand-in devices to restricted pods that ask",
  dueAfter: "features/devices",
  tools: ["real-node"],
  programs: ["features/devices/drill/main.ts"],
});
