#!/usr/bin/env bash
# splitWords.sh <text>
#
# Splits a text into words, and prints each one quoted for Bash. Quotes and backslashes group, and a leading ~/ is
# the home directory. Nothing else is expanded. Prints nothing if a quote is not closed.
set -eu -o pipefail
export LC_ALL=C
words=$(
  printf '%s\n' "$1" | xargs printf '%s\0' 2>/dev/null | while IFS= read -r -d '' word; do
    # shellcheck disable=SC2088 # The tilde is compared, not expanded.
    [[ $word != '~/'* ]] || word=$HOME/${word:2}
    printf '%q ' "$word"
  done
)
printf '%s\n' "$words"
