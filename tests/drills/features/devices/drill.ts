import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "devices",
  description: "the plugin of DEVICE_PLUGIN gives stand-in devices to restricted pods that ask",
  dueAfter: "platform/features/devices",
  tools: ["real-node"],
  programs: ["tests/drills/features/devices/main.ts"],
});
