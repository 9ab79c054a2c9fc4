DRILL_restore-data := $(DRILL_backup) $(BIN)/bao $(RESTIC)
