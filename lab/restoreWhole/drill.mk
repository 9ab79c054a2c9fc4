DRILL_restore-whole := $(DRILL_restore-node) $(RESTIC)
