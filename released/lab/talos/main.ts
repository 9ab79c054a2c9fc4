// The manuals of earlier releases name this path.
import "../../../drills/nodes/talos/main";
