// The manuals of earlier releases name this path.
import "../../../drills/backups/volumes/main";
