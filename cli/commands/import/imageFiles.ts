import { shellWord } from "../../../base/shell";
import type { Entries } from "./composeFile";
import type { AppDraft } from "./draft";
import { servicesOfPod } from "./pods";
import { endsTls, isBackend, isWebServer } from "./roles";
import type { Mount, Service } from "./service";
import type { StorageKeys } from "./storage";

/* Docker gives a new named volume the files and the owner of the image's directory. Kubernetes does not. */

const namedVolumesOf = ({ mounts }: Service): readonly Mount[] =>
  mounts.filter(({ type, source, isReadOnly }) => type === "volume" && source && !isReadOnly);

const isFront = (service: Service): boolean => isWebServer(service) || endsTls(service);

/** The volumes through which a service hands the files of its image to a web server. */
export function handedOverBy({ pod }: AppDraft, service: Service): readonly Mount[] {
  if (isFront(service) || isBackend(service) || pod.steps.includes(service)) return [];
  const readers = servicesOfPod(pod).filter(({ image }) => image !== service.image);
  return namedVolumesOf(service).filter(({ source }) =>
    readers.some((reader) =>
      reader.mounts.some(
        (mount) =>
          mount.source === source && (isFront(reader) || (reader === pod.main && mount.isReadOnly)),
      ),
    ),
  );
}

/**
 * The keys of a setup step that fills those volumes while they are empty.
 *
 * @returns undefined if there are none
 */
export function fillStepOf(
  draft: AppDraft,
  { mounts }: StorageKeys,
  service: Service,
  isRoot: boolean,
): Entries | undefined {
  const targets = handedOverBy(draft, service).map(({ target }) => target);
  const twin = servicesOfPod(draft.pod).find(({ image }) => image === service.image) ?? service;
  const isRepeated = JSON.stringify(twin.mounts) === JSON.stringify(service.mounts);
  if (twin !== service && isRepeated) return undefined;
  if (isRoot && !isBackend(service) && namedVolumesOf(service).length > targets.length) {
    const fix = "copy the old one with 'hybrid app copy', or run chown in a 'setup' step";
    const reason = `a new volume belongs to root, and lacks the files of the image. If the program changes to another user, ${fix}`;
    draft.note(service, "volumes", reason);
  }
  if (targets.length === 0) return undefined;
  const reason = `a 'setup' step copies the image's files of ${targets.join(", ")}, as Docker does. Remove it if the image has no /bin/sh`;
  draft.note(service, "volumes", reason);
  const lines = targets.map(shellWord).map((target, index) => {
    const isFilled = `[ -n "$(ls -A /mnt/${index} | grep -vx lost+found)" ]`;
    return `${isFilled} || [ ! -d ${target} ] || cp ${isRoot ? "-a" : "-R"} ${target}/. /mnt/${index}`;
  });
  return {
    script: lines.join("\n"),
    mounts: Object.fromEntries(
      targets.map((target, index) => [`/mnt/${index}`, mounts.get(service)?.[target]]),
    ),
  };
}
