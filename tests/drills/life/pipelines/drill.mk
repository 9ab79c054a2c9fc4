TOOLS_actionlint := .tools/actionlint/bin/actionlint

$(TOOLS_actionlint):
	@$(STEP) actionlint "installing actionlint" "$(AGAIN)" \
		tools/scripts/condaForge.sh "$(CURDIR)/.tools/actionlint" "$(CURDIR)/.tools/actionlint" actionlint shellcheck
