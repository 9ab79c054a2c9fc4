import { providers } from "../../simulation/plugins/providers";
import { servePlugin } from "../../simulation/plugins/serve";

/* The lab's provider plugins: Kubernetes is a real API server, and Talos waits for it. */
void servePlugin({
  ...providers,
  kubernetes: async () => {
    const { kubernetes } = await import("../../simulation/plugins/providers/kubernetes");
    const { apiServerModels } = await import("../kubernetes/provider");
    return kubernetes(apiServerModels);
  },
  talos: async (world) => {
    const { talos } = await import("../../simulation/plugins/providers/talos");
    if (process.env["HYBRID_REAL_TALOS"] !== undefined) {
      return talos(world, { api: (await import("./realTalos")).realTalos });
    }
    const { awaitApi, awaitAdmission } = await import("./awaitApi");
    return talos(world, {
      awaitApi,
      awaitConfiguration: (options) => awaitAdmission(world, options),
    });
  },
});
