# Read by the tries that follow a page of the manual, which $manual names.
# shellcheck shell=bash

# commands STEP: what the manual has the reader type in the step or section with those words in its first line
commands() {
    awk -v step="$1" '/^([0-9]+\.|##) / { here = index($0, step) } here && sub(/^     */, "")' "${manual:?}"
}
