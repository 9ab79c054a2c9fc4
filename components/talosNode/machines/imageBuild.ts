import * as pulumi from "@pulumi/pulumi";
import { errorHook, report } from "../../shared/run/hooks";

/** Proxmox's errors for a URL that does not respond within 180 seconds. */
const timedOut = /invalid server response: '(500 read timeout|504|524)/;

/** Their total time exceeds the Image Factory's build timeout of 20 minutes. */
const maxAttempts = 8;

/**
 * Repeats the download of an image while the Image Factory builds it. The factory builds an image at
 * the first request and continues after the client has disconnected. Images with the NVIDIA driver
 * can take longer than Proxmox's timeout.
 */
export const awaitImageBuild = (name: string): pulumi.ErrorHook =>
  errorHook(`${name}-build`, ({ errors }) => {
    const [latest = ""] = errors;
    if (!timedOut.test(latest)) return false;
    if (errors.length >= maxAttempts) {
      report(
        `${name}: the Image Factory has not built this image within ${maxAttempts} attempts. ` +
          "Fix: run 'hybrid up' again later; the factory keeps finished images.",
      );
      return false;
    }
    report(`${name}: waiting for the Image Factory to build this image.`);
    return true;
  });
