TOOLS_keycloak := .tools/keycloak/ready

$(BIN)/oauth2-proxy: tools/go/login/go.mod tools/go/login/go.sum | go
	@$(STEP) oauth2-proxy "building oauth2-proxy" "$(AGAIN)" \
		$(call go_build,tools/go/login,-ldflags "-s -w" github.com/oauth2-proxy/oauth2-proxy/v7)

$(BIN)/kubectl-oidc_login: tools/go/login/go.mod tools/go/login/go.sum | go
	@$(STEP) kubelogin "building kubelogin" "$(AGAIN)" \
		$(call go_build,tools/go/login,-ldflags "-s -w" github.com/int128/kubelogin)

.tools/keycloak/ready: tests/drills/features/login/keycloak.sh
	@$(STEP) keycloak "installing Keycloak (a minute, once)" "$(AGAIN)" $< "$(CURDIR)/$(@D)"
