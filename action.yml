name: Coordination Ceiling
description: Simulate a scenario, and fail if it regresses or misses a requirement. Runs on Linux, without a compiler.

inputs:
  scenario:
    description: The scenario file.
    required: true
  baseline:
    description: A directory with earlier results to compare with. Excludes `base`.
  base:
    description: >-
      A tag or commit of `origin`, or a branch, which stands for its merge base with `HEAD`. The default is the commit that
      the pull request, the merge group or the push builds on.
  accept:
    description: If `true`, a regression or a missing baseline is reported, but does not fail. Requirements still do.
  max-increase:
    description: The regression threshold, such as 3%. The default is that of `ceiling compare`.
  require:
    description: Requirements, one on each line, such as `hub ceiling >= 200`.
  replicates:
    description: The number of runs of each cell. Overrides the scenario.
  out:
    description: The directory for results. Each scenario gets a subdirectory, named after its file.
    default: ceiling-results
  junit:
    description: A directory for the JUnit reports `run.xml` and `compare.xml`.
  archive:
    description: The path or URL of a release archive. The default is the release of this action's version.
  sha256:
    description: The SHA-256 hash of the archive. The default is read from the archive's path or URL with `.sha256` appended.

# Scripts read inputs only from the environment. An expression in a script would let an input run as code.
runs:
  using: composite
  steps:
    - name: Install ceiling
      shell: bash
      env:
        ARCHIVE: ${{ inputs.archive }}
        SHA256: ${{ inputs.sha256 }}
        ACTION_REPOSITORY: ${{ github.action_repository }}
        ACTION_REF: ${{ github.action_ref }}
      run: |
        fail() { echo "::error::$1" && exit "$2"; }
        fetch() {
          case $1 in
            https://* | http://*) curl --fail --silent --show-error --location --globoff --retry 3 --output "$2" "$1" ;;
            *) cp -- "$1" "$2" ;;
          esac
        }

        [ "$RUNNER_OS" = Linux ] || fail "this action needs a Linux runner" 2
        if [ -z "$ARCHIVE" ]; then
          [ -n "$ACTION_REPOSITORY" ] || fail "a local copy of this action has no release; set the input 'archive'" 2
          tag=$ACTION_REF
          # A commit or a branch uses the release of the version in its manifest. Only a released commit has such a version.
          if [[ ! $tag =~ ^v[0-9]+\.[0-9]+\.[0-9]+ ]]; then
            tag=v$(sed -n 's/^version = "\(.*\)"$/\1/p' "$GITHUB_ACTION_PATH/Cargo.toml")
          fi
          [[ $tag != *-dev ]] ||
            fail "version ${tag#v} of this action is between releases, and has no binary; use a release tag, or set the input 'archive'" 2
          ARCHIVE=$GITHUB_SERVER_URL/$ACTION_REPOSITORY/releases/download/$tag/coordination-ceiling-$(uname -m)-unknown-linux-gnu.tgz
        fi

        directory=$(mktemp -d "$RUNNER_TEMP/ceiling.XXXXXX")
        fetch "$ARCHIVE" "$directory/archive" ||
          fail "cannot get ${ARCHIVE@Q}; use a released version of this action, or check the input 'archive'" 74
        if [ -z "$SHA256" ]; then
          fetch "$ARCHIVE.sha256" "$directory/sha256" || fail "${ARCHIVE@Q} has no checksum file; set the input 'sha256'" 74
          SHA256=$(head -c 64 "$directory/sha256")
        fi
        actual=$(sha256sum <"$directory/archive" | head -c 64)
        [ "$actual" = "${SHA256,,}" ] || fail "${ARCHIVE@Q} has the SHA-256 hash $actual, but ${SHA256@Q} is expected" 65

        mkdir "$directory/bin"
        tar --extract --gzip --file "$directory/archive" --directory "$directory/bin" --strip-components 1
        "$directory/bin/ceiling" --version
        echo "$directory/bin" >>"$GITHUB_PATH"

    - name: Run and compare
      shell: bash
      env:
        SCENARIO: ${{ inputs.scenario }}
        BASELINE: ${{ inputs.baseline }}
        BASE: ${{ inputs.base }}
        ACCEPT: ${{ inputs.accept }}
        MAX_INCREASE: ${{ inputs.max-increase }}
        REQUIRE: ${{ inputs.require }}
        REPLICATES: ${{ inputs.replicates }}
        OUT: ${{ inputs.out }}
        JUNIT: ${{ inputs.junit }}
        GROUP_BASE: ${{ github.event.merge_group.base_sha }}
        BEFORE_PUSH: ${{ github.event.before }}
        DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}
      run: |
        # A step that fails before `compare` must still leave a failing report.
        report() {
          [ -z "$JUNIT" ] || { mkdir -p -- "$JUNIT" && echo "<testsuites><testsuite name=\"ceiling\" tests=\"1\" failures=\"$1\"><testcase name=\"completes\" classname=\"ceiling\">$2</testcase></testsuite></testsuites>" >"$JUNIT/compare.xml"; }
        }
        fail() { echo "::error::$1" && exit "$2"; }
        advice="if that is intended, set the input 'accept' to true"
        not_compared() {
          [ -z "$GITHUB_STEP_SUMMARY" ] || echo "### ⚠️ ceiling: not compared; see the log" >>"$GITHUB_STEP_SUMMARY"
          [ "$ACCEPT" = true ] || fail "not compared: $1; $advice" "$2"
          echo "::warning::not compared: $1"
          report 0 ""
          exit "$status"
        }
        report 1 '<failure message="nothing was compared; see the log"/>'

        [ -f "$SCENARIO" ] || fail "the scenario ${SCENARIO@Q} is not a file; check out the repository first, and check the input 'scenario'" 2
        [ -z "$BASELINE" ] || [ -z "$BASE" ] || fail "the inputs 'baseline' and 'base' exclude each other; remove one" 2
        if [ -n "$BASE" ] && { [[ $BASE == [-+]* ]] || ! git check-ref-format --allow-onelevel "$BASE"; }; then
          fail "the input 'base' must be a branch, tag or commit, not ${BASE@Q}" 2
        fi
        BASE=${BASE#origin/}
        ACCEPT=${ACCEPT,,}
        [[ $ACCEPT =~ ^(true|false|)$ ]] || fail "the input 'accept' must be true or false, not ${ACCEPT@Q}" 2
        name=$(basename -- "$SCENARIO" .toml)
        results=${OUT:-ceiling-results}/$name
        if [ -n "$BASELINE" ]; then
          advice="if that is intended, commit new results to the baseline, or set the input 'accept' to true"
          # `compare` would report the baseline's other scenarios as missing.
          [ ! -d "$BASELINE/$name" ] || BASELINE=$BASELINE/$name
          [[ $(realpath -m -- "$results")/ != "$(realpath -m -- "$BASELINE")"/* ]] ||
            fail "the new results would overwrite the baseline; change the input 'out'" 2
        fi

        both=() required=() run=() compare=()
        [ -z "$REPLICATES" ] || both+=("--replicates=$REPLICATES")
        [ -z "$MAX_INCREASE" ] || compare+=("--max-increase=$MAX_INCREASE")
        [ "$ACCEPT" != true ] || compare+=(--accept)
        while read -r requirement; do
          [ -z "${requirement%$'\r'}" ] || required+=("--require=$requirement")
        done <<<"$REQUIRE"
        if [ -n "$JUNIT" ]; then
          run+=("--junit=$JUNIT/run.xml")
          compare+=("--junit=$JUNIT/compare.xml")
        fi

        # A failed requirement (99) leaves complete results, so it fails the step only after the comparison.
        status=0
        ceiling run "--out=$results" "${both[@]}" "${required[@]}" "${run[@]}" -- "$SCENARIO" || status=$?
        [ "$status" = 0 ] || [ "$status" = 99 ] || exit "$status"

        directory=$(mktemp -d "$RUNNER_TEMP/ceiling.XXXXXX")
        if [ -z "$BASELINE" ]; then
          git=(git -C "$(dirname -- "$SCENARIO")")
          event=$GITHUB_EVENT_NAME
          head=$("${git[@]}" rev-parse --verify HEAD 2>"$directory/log") || head=
          if [ -z "$head" ] && [[ $event =~ ^(pull_request.*|merge_group|push)$ ]]; then
            cat "$directory/log" && fail "git cannot read the checkout; install git before the checkout, or set the input 'baseline'" 97
          fi
          # A shallow clone hides the parents from `rev-parse`.
          mapfile -t parents < <("${git[@]}" cat-file commit HEAD 2>/dev/null | sed -n '/^$/q; s/^parent //p')
          # `before` is all zeros for a new branch. In a pull request's event, it is the branch's previous commit.
          [ "$event" = push ] && [[ $BEFORE_PUSH == *[1-9a-f]* ]] || BEFORE_PUSH=
          previous=${GROUP_BASE:-${BEFORE_PUSH:-${parents[0]}}}

          # Sets `commit` to a branch, tag or commit of origin.
          fetch() {
            # `--depth` would cut off the history of a full clone.
            local depth=()
            [ "$("${git[@]}" rev-parse --is-shallow-repository)" = false ] || depth=(--depth=1)
            if [[ $1 =~ ^[0-9a-f]{40,64}$ ]] && "${git[@]}" cat-file -e "$1^{commit}" 2>/dev/null; then
              commit=$1
            elif "${git[@]}" fetch --quiet --no-tags "${depth[@]}" origin "$1"; then
              commit=$("${git[@]}" rev-parse 'FETCH_HEAD^{commit}')
            else
              [ "$1" != "$BASE" ] || fail "cannot fetch ${1@Q} from origin; check the input 'base', and keep the credentials of the checkout" 97
              not_compared "cannot fetch ${1@Q} from origin; a forced push may have removed it, or the checkout has no credentials" 97
            fi
          }

          # Replaces `commit` by its merge base with HEAD. A shallow clone is deepened for that, and then cut again.
          find_merge_base() {
            local tip=$commit shallow depth
            commit=$("${git[@]}" merge-base HEAD "$tip") && return
            shallow=$("${git[@]}" rev-parse --absolute-git-dir)/shallow
            if [ -f "$shallow" ]; then
              cp "$shallow" "$directory/shallow"
              for depth in 100 10000 2147483647; do
                "${git[@]}" fetch --quiet --no-tags "--depth=$depth" origin "$tip" "$head" || break
                commit=$("${git[@]}" merge-base HEAD "$tip") && break
              done
              cp "$directory/shallow" "$shallow"
            fi
            [ -n "$commit" ] || not_compared "HEAD and ${BASE@Q} have no common commit; check out with 'fetch-depth: 0'" 97
          }

          if [ "$event" = pull_request_target ] && [ "$head" = "$GITHUB_SHA" ]; then
            not_compared "the checkout is the base branch, not the pull request" 97
          elif [ -z "$BASE$previous" ]; then
            # Without any history, only requirements can be meant.
            [ "${#required[@]}" = 0 ] || ACCEPT=true
            not_compared "there is no earlier commit; set the input 'base' or 'baseline'" 97
          elif [ -z "$BASE" ] && [ "$event" = push ]; then
            [ -n "$BEFORE_PUSH" ] || BASE=$DEFAULT_BRANCH
          elif [ -z "$BASE" ]; then
            # A checkout of a pull request's own branch has no merge commit.
            [ "$head" = "${GITHUB_SHA:-$head}" ] || BASE=$GITHUB_BASE_REF
          elif [ "${#parents[@]}" = 2 ] && [ "$head" = "${GITHUB_SHA:-$head}" ] && [ "$BASE" = "${GITHUB_BASE_REF-$BASE}" ]; then
            # The branch may have moved since the merge commit was made.
            BASE=
          fi
          fetch "${BASE:-$previous}"
          if [ -n "$BASE" ] && [ -n "$("${git[@]}" ls-remote origin "refs/heads/${BASE#refs/heads/}")" ]; then
            find_merge_base
            # If the base branch contains HEAD, the change is what led to HEAD.
            if [ "$commit" = "$head" ] && [ -n "$previous" ] && [[ ${event:-pull_request} != pull_request* ]]; then
              BASE="" && fetch "$previous"
            fi
          fi
          label=${BASE:-${commit:0:12}}
          echo "The base is commit ${commit:0:12}."

          # The whole tree is checked out, because a scenario can refer to other files.
          "${git[@]}" worktree add --quiet --detach "$directory/tree" "$commit"
          trap '"${git[@]}" worktree remove --force "$directory/tree"' EXIT
          original=$directory/tree/$("${git[@]}" rev-parse --show-prefix)$(basename -- "$SCENARIO")
          [ -f "$original" ] || not_compared "${label@Q} has no ${SCENARIO@Q}" 97
          BASELINE=$directory/$name
          # `compare` may simulate the base again, and finds its input files next to it.
          compare+=("--scenario=$original")
          # The base is not under test: it may fail its expectations, and it stays out of the summary.
          run_base() {
            code=0
            env -u GITHUB_STEP_SUMMARY ceiling run --quiet "--out=$BASELINE" "${both[@]}" "$@" -- "$original" >/dev/null 2>"$directory/log" || code=$?
          }
          # Requirements define the ceilings of both sides, unless they name something that the base lacks.
          run_base "${required[@]}"
          [ "$code" != 2 ] || run_base
          [ "$code" = 0 ] || [ "$code" = 99 ] || { cat "$directory/log" && not_compared "the scenario of ${label@Q} does not run" "$code"; }
        fi

        code=0
        COLUMNS=1000 ceiling compare "--scenario=$SCENARIO" "${compare[@]}" -- "$BASELINE" "$results" >"$directory/out" 2>"$directory/log" || code=$?
        # The command's own advice names flags and directories that a workflow does not have.
        sed -E '/^not compared: /s/; (rerun|run the same|runs can only).*//' "$directory/out"
        case $code in
          0) cat "$directory/log" && exit "$status" ;;
          97 | 98) sed '/= help:/d' "$directory/log" && fail "the comparison fails; $advice" "$code" ;;
          *) cat "$directory/log" && exit "$code" ;;
        esac
