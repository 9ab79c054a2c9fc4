// The manuals of earlier releases name this path.
import "../../../drills/dns/galera/main";
