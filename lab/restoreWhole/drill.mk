DRILL_restore-whole := $(DRILL_restore-node) $(RESTIC)
DRILL_restore-machine := $(DRILL_restore-whole)
