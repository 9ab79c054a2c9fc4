import { isIPv4 } from "node:net";
import { pathFinding } from "../../problems/finding";
import { vendorAddress } from "../../sections/values/bucketAddress";
import { type WrittenBucket, writtenBuckets } from "../../model/backups/writtenBuckets";
import { contains } from "../../../base/cidr";
import { changesFix, placeholder, settingFix } from "../../problems/fix";
import { featureHostnames } from "../../model/network/gatewayListeners";
import { formatValue, type Problem } from "../../problems/problem";
import { rootProblems } from "../common/certificateAuthority";
import type { Check, PartialSettings } from "../common/check";
import { credentialProblems } from "../common/endpoints";
import { placedApps } from "../common/readApps";

/** The namespace in the name of a Service, such as `minio.storage.svc`. */
const serviceNamespace = (host: string): string | undefined =>
  /^[^.]+\.([^.]+)\.svc(\.cluster\.local)?$/.exec(host)?.[1];

function isOwnBucket(host: string, settings: PartialSettings): boolean {
  const plan = settings.features?.find(({ key }) => key === "buckets")?.plan;
  const namespace = serviceNamespace(host) ?? /^[^.]+\.([^.]+)$/.exec(host)?.[1];
  return (
    plan?.namespaces?.some((planned) => planned === namespace) === true ||
    featureHostnames(settings).some(({ key, hostname }) => key === "buckets" && hostname === host)
  );
}

/** With a port, a name of the Gateway leads to a forward of the router: see `ownNames.ts`. */
function isInCluster(host: string, port: string, settings: PartialSettings): boolean {
  const { podCidr, serviceCidr } = settings.network ?? {};
  if (isIPv4(host)) return [podCidr, serviceCidr].some((cidr) => cidr && contains(cidr, host));
  return (
    serviceNamespace(host) !== undefined ||
    (port === "" && placedApps(settings).some(({ app }) => app.hostnames.includes(host)))
  );
}

function placeProblems(path: string, url: URL, settings: PartialSettings): readonly Problem[] {
  const host = url.hostname.replace(/\.$/, "");
  const expected = `expected an S3 service outside the cluster, got ${formatValue(host)}`;
  const fix = settingFix(path, placeholder("URL of a NAS or of a provider's S3 service"));
  if (isOwnBucket(host, settings)) {
    const message = `${expected}, the cluster's own buckets; the backups would be lost with the cluster`;
    return [{ path, message, ...fix, finding: pathFinding("backups-leave-the-cluster", path) }];
  }
  if (!isInCluster(host, url.port, settings)) return [];
  const message = `${expected}, which the cluster serves; after its loss, nothing reaches the backups there`;
  return [{ path, message, ...fix, isWarning: true }];
}

/** The requests name the bucket in their path, so an endpoint that has it too lists no file. */
function addressProblems({ path: parent, bucket }: WrittenBucket, url: URL): readonly Problem[] {
  const address = vendorAddress(url);
  const [, above] =
    new RegExp(`^(.*)/${bucket.bucket?.replaceAll(".", "\\.")}/?$`).exec(url.pathname) ?? [];
  const problems: Problem[] = [];
  if (address?.bucket !== undefined || above !== undefined) {
    const path = `${parent}.endpoint`;
    const changes = [{ path, value: address?.endpoint ?? url.origin + (above ?? "") }];
    const name = address?.bucket?.toLowerCase();
    if (name !== undefined && name !== bucket.bucket)
      changes.push({ path: `${parent}.bucket`, value: name });
    const message = `expected the URL of the service without the bucket, got ${formatValue(url.origin + url.pathname)}`;
    // A proxy of the owner can serve S3 below a path that equals the name of the bucket.
    problems.push({
      path,
      message,
      ...changesFix(changes),
      ...(address
        ? { finding: pathFinding("bucket-endpoints-omit-the-bucket", path) }
        : { isWarning: true }),
    });
  }
  if (address?.region !== undefined && address.region !== (bucket.region ?? address.region)) {
    const path = `${parent}.region`;
    const message = `expected ${address.region}, as in the endpoint, got ${formatValue(bucket.region)}; the service can refuse the signature of another region`;
    problems.push({ path, message, ...settingFix(path, address.region), isWarning: true });
  }
  return problems;
}

/** Checks the endpoint and the roots of each bucket for backups. */
export const backupBuckets: Check = (settings) =>
  writtenBuckets(settings).flatMap((written) => {
    const { path: parent, bucket } = written;
    const { endpoint, ca, caFile } = bucket;
    const ofRoots = ca === undefined ? [] : rootProblems(parent, ca, caFile);
    const url = URL.parse(endpoint ?? "");
    if (url === null) return ofRoots;
    const path = `${parent}.endpoint`;
    // The fix of a bucket's URL drops its query too.
    const ofCredentials = vendorAddress(url)?.bucket
      ? []
      : credentialProblems({ path, url: url.href });
    // The commands themselves connect to `hybrid:backup`, so for them its URL must be valid.
    const asFinding = parent !== "backup" && {
      finding: pathFinding("bucket-endpoints-omit-credentials", path),
    };
    return [
      ...placeProblems(path, url, settings),
      ...addressProblems(written, url),
      ...ofCredentials.map((problem) => ({ ...problem, ...asFinding })),
      ...ofRoots,
    ];
  });
