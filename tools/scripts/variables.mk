# Reads the variables of `make <target> NAME=value`. Recipes use only the functions below, never $(NAME): make would
# expand the value, and the shell would run it.

# SWITCHES_<target> lists the switches that a target reads.
SWITCHES_test-affected := LAB LIST
SWITCHES := $(sort $(foreach name,$(filter SWITCHES_%,$(.VARIABLES)),$(value $(name))))

# make expands a variable of the command line when it exports it, unless the variable is a simple one.
ON_COMMAND_LINE := $(foreach name,$(.VARIABLES),$(if $(filter command,$(origin $(name))),$(name)))
$(foreach name,$(ON_COMMAND_LINE),$(eval override $(name) := $$(value $(name)))$(eval export $(name)))
unexport $(SWITCHES)

define newline


endef

# $(call quote,<text>): the text as one word of Bash.
quote = '$(subst $(newline),'$$'\n'',$(subst ','\'',$(1)))'
# $(call argument,<variable>[,<default>]): its value as one argument.
argument = $(call quote,$(or $(value $(1)),$(2)))
# $(call optional,<variable>): the same, but no argument if the value is empty.
optional = $(if $(value $(1)),$(call argument,$(1)))
# $(call is_one_of,<words>,<text>): not empty if the whole text is one of the words.
is_one_of = $(if $(word 2,$(2)),,$(filter $(1),$(2)))

# Only the letters of yes, no, true and false.
lower_case = $(subst A,a,$(subst E,e,$(subst F,f,$(subst L,l,$(subst N,n,$(subst O,o,$(subst R,r,$(subst S,s,$(subst T,t,$(subst U,u,$(subst Y,y,$(1))))))))))))
# An exported variable must not skip tests.
switch_text = $(if $(filter $(1),$(ON_COMMAND_LINE)),$(strip $(call lower_case,$(value $(1)))))
# $(call is_on,<switch>), $(call is_off,<switch>): 1 or empty. A switch without a value is neither.
is_on = $(if $(call is_one_of,1 yes true,$(call switch_text,$(1))),1)
is_off = $(if $(call is_one_of,0 no false,$(call switch_text,$(1))),1)
# $(call flag,<switch>,<option>): the option if the switch is on.
flag = $(if $(call is_on,$(1)),$(2))

$(foreach name,$(SWITCHES),$(if $(call switch_text,$(name)),$(if $(call is_on,$(name))$(call is_off,$(name)),,\
	$(error $(name): expected 1, yes, true, 0, no or false, got '$(value $(name))'. Fix: $(name)=1 or $(name)=0))))

$(foreach goal,$(MAKECMDGOALS),$(foreach name,$(SWITCHES_$(goal)),\
	$(if $(and $(filter environment,$(origin $(name))),$(value $(name))),\
	$(warning $(name): ignored, because it is set in the environment. Fix: make $(goal) $(name)=$(call argument,$(name)), or unset $(name)))))
