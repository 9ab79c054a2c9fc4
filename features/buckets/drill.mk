$(BIN)/weed: $(wildcard tools/seaweedfs/*) | go
	@$(STEP) weed "building SeaweedFS (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/seaweedfs,-ldflags "-s -w" github.com/seaweedfs/seaweedfs/weed)
