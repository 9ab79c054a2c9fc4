// The manuals of earlier releases name this path.
// oxlint-disable-next-line no-restricted-imports
import "../../drills/nodes/talosCluster/main";
