import { statusThrough } from "../../../cli/health/status/clusterStatus";
import type { TalosAccess } from "../../../cli/health/status/reboots";
import { exitCodeOfReport } from "../../../cli/health/status/report";
import { statusScreen } from "../../../cli/health/status/screen";
import type { BootState } from "../../../components/talosNode/gate/bootState";
import { nothingWaits } from "../../support/runHybrid";
import { settings } from "../../support/settings";
import { StatusCluster } from "../../support/statusCluster";

const base = settings();
const credentials = { authorityPem: "", certificatePem: "", privateKeyPem: "" };

async function statusWith(talos: TalosAccess): Promise<readonly [number, string]> {
  const wanted = { stack: "main", settings: base };
  const { report } = await statusThrough(new StatusCluster(base), wanted, talos);
  return [exitCodeOfReport(report), statusScreen(report)];
}

const statusOf = (state: Partial<BootState> | { readonly cause: string }) =>
  statusWith({ credentials, readBootState: () => Promise.resolve({ ...nothingWaits, ...state }) });

it.each([
  [{}, 0, /: healthy/],
  [
    { waiting: ["the file /var/a"] },
    3,
    /needs a reboot for the file \/var\/a\n +Next: hybrid upgrade --stack main/,
  ],
  [{ memoryMiB: 1, cores: 99 }, 3, /needs a reboot for \d+ MiB of memory, \d+ cores/],
  [
    { failingFiles: ["/etc/a"] },
    1,
    /next boot will fail at the file \/etc\/a\n +Next: remove that/,
  ],
  [{ etcdFlags: ["data-dir"] }, 1, /next boot will fail at etcd's flag data-dir/],
  [{ cause: "no response" }, 0, /wait for a reboot are not checked: no response/],
])("reports nodes with %j", async (state, code, text) => {
  expect(await statusOf(state)).toEqual([code, expect.stringMatching(text)]);
});

it("asks no node without a talosconfig, and says so", async () => {
  const readBootState = jest.fn();
  const [, screen] = await statusWith({ credentials: undefined, readBootState });
  expect(screen).toContain("not checked: there is no readable talosconfig");
  expect(readBootState).not.toHaveBeenCalled();
});
