# Read by ./test: the parts of a run, side by side, each with a log of its own (decision 53).
# shellcheck shell=bash

readonly LANES=target/lanes
# How Surefire, Failsafe and the package checks report a failed test.
readonly FAILED_TEST='^\[ERROR\] Tests run:|^[a-z-]+: FAILED'
# How ./test life reports a failed life, before it begins the next one.
readonly FAILED_LIFE='^Repeat it'
# The sources of a run that can be resumed.
readonly RESUMABLE=$LANES/sources
readonly TORTURE='**/torture/*IT.java'

# The names of the lanes of this run.
lanes=()

new_run() {
    forget_reports
    rm -rf "$LANES"
    mkdir -p "$LANES"
}

forget_reports() {
    find . -path '*/target/*-reports/TEST-*.xml' -delete
    rm -f it-tests/target/spec-coverage.txt "$RESUMABLE"
}

# Modification times count, because a change that was built and then reverted is still in the classes.
list_sources() {
    git rev-parse HEAD 2>/dev/null
    find . \( -name target -o -name .git -o -name .idea -o -name .jqwik-database \) -prune -o -type f -printf '%p %s %T@\n' | LC_ALL=C sort
}

new_resumable_run() {
    new_run
    list_sources >"$RESUMABLE"
}

# Keeps the verdicts of the last run, and lets its interrupted lanes start again. This is no retry: a lane that has reported a failure has failed.
resume_run() {
    local log name
    [ -r "$RESUMABLE" ] || die "There is no run to resume: the last tests in this checkout were not those of ./test all."
    list_sources | cmp -s - "$RESUMABLE" || die "The run cannot be resumed: the commit or a source file has changed since it began. Run ./test all."
    SECONDS=$(cat "$LANES"/*.result 2>/dev/null | awk '$3 > last { last = $3 } END { print last + 0 }')
    for log in "$LANES"/*.log; do
        name=$(basename "$log" .log)
        if has_ended "$name"; then
            continue
        elif grep -qsE "$FAILED_TEST|$FAILED_LIFE" "$log"; then
            echo "FAILED $SECONDS $SECONDS" >"$LANES/$name.result"
        else
            rm -f "$log"
        fi
    done
}

# run_lanes quick|full MAVEN-ARGUMENT...: returns when all lanes have ended
run_lanes() {
    local phase=package goals=(surefire:test failsafe:integration-test failsafe:verify) last=clusters
    if [ "$1" = quick ]; then phase=test-compile goals=(surefire:test) last=architecture; fi
    local tests=(test_modules "${goals[@]}" "${@:2}")
    local simulation=("${tests[@]}" -Dskip.simulation=false -pl agent/simulation -am)
    # Ctrl-C reaches every lane, because all are in this process group
    trap 'wait; exit 130' INT

    #    name       priority  after     when the build reaches
    lane build      normal    -         -               maven -T 1C -P '!format' -DskipTests "$phase"
    lane linters    low       -         -               .ci/lint
    lane format     low       linters   -               bare_maven spotless:check
    lane postgres   low       -         watchdog        "${tests[@]}" -Dskip.postgres=false -pl postgres
    lane dcs        normal    -         agent-settings  "${tests[@]}" -Dskip.dcs=false -T 3 -pl dcs,restapi,watchdog -am
    lane agent      normal    postgres  distribution    "${tests[@]}" -Dskip.agent=false -T 2 -pl agent/distribution -am
    if [[ " $* " == *" -Dregent.test.all=true "* ]]; then
        # This lane is first, because it finds the most faults. The longest classes, in the packages upgrade and setup, begin.
        lane clusters normal build,dcs,agent -          "${tests[@]}" "-Dfailsafe.excludes=$TORTURE" -Dfailsafe.runOrder=reversealphabetical
        # These lanes take turns, because the default cluster has a ttl of 5 s. The simulation takes the CPU time that they leave;
        # beside the lane clusters it gets so little that its tests time out.
        local before=build,clusters
        lane simulation low "$before" -                 "${simulation[@]}"
        if [ "$(id -u)" = 0 ]; then
            lane packages normal build,clusters  -      ./package --no-build --check
            lane lives    normal build,packages  -      with_package ./test life --lives 2
            # Agents of the last release have no CPU priority, and keep their lease only on a host with idle CPU.
            lane update   normal build,simulation,demo - with_package ./test update
            before+=,lives
        fi
        # Beside the other clusters, the torture's clients and regentctl starve.
        lane torture  normal "$before" -                test_modules failsafe:integration-test failsafe:verify "${@:2}" "-Dfailsafe.includes=$TORTURE"
        last=torture
    else
        lane simulation low    build -                  "${simulation[@]}"
        lane "$last"    normal build -                  "${tests[@]}"
        if [ "$1" = full ] && [ "$(id -u)" = 0 ]; then
            lane packages normal build,dcs -            check_packages
            last+=,packages
        fi
    fi
    # after all that use the distribution, because it builds that again when a source has changed meanwhile
    if [ "$1" = full ]; then lane demo normal "build,$last" - ./demo --auto; fi
    wait
    trap - INT
}

# with_package COMMAND...: adds the deb of the lane packages, whose name is not known before that has run
with_package() { "$@" --package target/packages/regent_*.deb; }

# test_modules MAVEN-ARGUMENT...: runs tests on the classes that the build has left; see the profile "lane" in pom.xml.
# Maven 3.8 finds the classes of other modules only after the phase test-compile, in which the profile leaves nothing to do.
test_modules() {
    bare_maven -P 'lane,!format' -Dmaven.test.failure.ignore=true test-compile "$@" || return
    # Maven ignores this like a failed test, but no report counts it
    ! grep -q 'There was a timeout' "$log"
}

# lane NAME normal|low LANE,...|- MODULE|- COMMAND...: runs the command in the background, when those lanes have ended and the build has compiled
# all that the module depends on. Leaves NAME.log, and NAME.result with the verdict and the seconds at which the command began and ended.
lane() {
    local name=$1 priority=$2 log=$LANES/$1.log verdict='not-run' begun=0
    lanes+=("$name")
    if has_ended "$name"; then
        say "$name: $(cut -d ' ' -f 1 "$LANES/$name.result") before the run was resumed"
        return
    fi
    (
        # without a trap, bash has background commands ignore these signals, and tests send them to their servers
        trap 'exit 130' INT QUIT
        if await_turn "$3" "$4"; then
            begun=$SECONDS
            say "$(minutes "$begun") $name: started (log: $log)"
            if [ "$priority" = low ]; then renice "$(($(nice) + 5))" -p "$BASHPID" >/dev/null; fi
            if "${@:5}" </dev/null &>"$log" && ! grep -qE "$FAILED_TEST" "$log"; then verdict=passed; else verdict=FAILED; fi
            say "$(minutes "$SECONDS") $name: $verdict"
            [ "$verdict" = passed ] || show_failures "$log"
        fi
        echo "$verdict $begun $SECONDS" >"$LANES/$name.result"
    ) &
}

has_ended() { [ -s "$LANES/$1.result" ]; }

has_passed() { grep -qs '^passed ' "$LANES/$1.result"; }

# await_turn LANE,...|- MODULE|-: fails when the lane needs the build, and the build has failed
await_turn() {
    local other
    for other in ${1//[-,]/ }; do
        until has_ended "$other"; do sleep 1; done
    done
    if [ "$2" != - ]; then
        until has_ended build || grep -qs "^\[INFO\] Building regent-$2 " "$LANES/build.log"; do sleep 1; done
    elif [[ $1 != *build* ]]; then
        return 0
    fi
    ! has_ended build || has_passed build
}

# show_failures LOG: Maven's errors and its summary of failed tests, or the end of another program's log
show_failures() {
    if grep -q '^\[ERROR\]' "$1"; then
        sed -nE '/^\[ERROR\] (Failures|Errors): *$/,/Tests run:/{p;d}; /^\[ERROR\]|^\[WARNING\] .*\.java/p' "$1" | head -n 80
    else
        tail -n 40 "$1"
    fi | cut -c 1-400 | sed 's/^/    /'
}

minutes() { printf '%2d:%02d' $(($1 / 60)) $(($1 % 60)); }

# Prints the time of each lane, and names those that have failed. Adds one to the variable failed for each that has no failed test to show for it.
tell_lanes() {
    local name verdict begun ended failures=()
    for name in "${lanes[@]}"; do
        read -r verdict begun ended <"$LANES/$name.result" || verdict=FAILED begun=0 ended=0
        [ "$verdict" != not-run ] || continue
        echo "Time: $(minutes $((ended - begun)))  $(minutes "$begun") to $(minutes "$ended")  $name"
        [ "$verdict" = passed ] || failures+=("$name")
    done
    echo "Time: $(minutes "$SECONDS")  in all"
    for name in "${failures[@]}"; do
        echo "Failed: $name; see $LANES/$name.log"
        if [ "$failed" = 0 ] || ! grep -qsE "$FAILED_TEST" "$LANES/$name.log"; then failed=$((failed + 1)); fi
    done
}
