DRILL_remoteAccess := $(DRILL_cilium)
