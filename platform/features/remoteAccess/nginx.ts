import { size } from "../../../catalog/chart";
import { images } from "../../../catalog/images";
import { resourcesOf } from "../../../catalog/values";
import { containerSecurity } from "../../../base/kubernetes/containerSecurity";

/* nginx as a forwarder of TCP and UDP. */

export const stateMount = { name: "state", mountPath: "/var/lib/nginx" } as const;
export const stateVolume = { name: stateMount.name, emptyDir: { sizeLimit: "1Mi" } } as const;

export const nginxContainer = {
  image: images.nginx,
  resources: resourcesOf(size(5, 16, 64)),
  securityContext: containerSecurity(),
};

/** A listener counts as a connection. */
export const streamConfiguration = (lines: readonly string[]): string => `daemon off;
error_log stderr;
pid ${stateMount.mountPath}/nginx.pid;
events { worker_connections ${1_000 + lines.length}; }
stream {
  ${lines.join("\n  ")}
}
`;
