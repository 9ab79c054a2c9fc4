import { scriptFile } from "../../../base/kubernetes/scriptFile";
import { upstreamHeader } from "../../apps/model/upstreamHeader";

/* The shell scripts of the job. Their working directory is `$HOME`, and the file `$TARGETS` has one host name a line. */

/** Downloads the templates, and writes a hosts file that leads each target to `$GATEWAY`, whatever its DNS record says. */
export const prepareScript = String.raw`set -eu
{
  echo "127.0.0.1 localhost"
  sed "s/^/$GATEWAY /" "$TARGETS"
} >hosts
mkdir nuclei-templates
if ! wget -q -T 60 -O templates.tar.gz "$TEMPLATES_URL" ||
  ! tar -xzf templates.tar.gz -C nuclei-templates --strip-components=1; then
  echo "cannot download $TEMPLATES_URL. Fix: check hybrid:scan.templates, and the way to the internet" >&2
  exit 1
fi
rm templates.tar.gz
`;

export const scanScript = scriptFile(__dirname, "scan.sh", { UPSTREAM_HEADER: upstreamHeader });
