$(BIN)/weed: $(wildcard tools/go/seaweedfs/*) | go
	@$(STEP) weed "building SeaweedFS (minutes, once)" "$(AGAIN)" \
		$(call go_build,tools/go/seaweedfs,-ldflags "-s -w" github.com/seaweedfs/seaweedfs/weed)
