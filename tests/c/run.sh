#!/usr/bin/env bash
# Tests the C library as its consumers would: `run.sh PREFIX OUTDIR` builds every program here against the install tree at
# PREFIX, into OUTDIR, and runs it. A line a test: `PASS name`, `FAIL name` after its output, `SKIP name reason`.
# With `--valgrind`, it only runs the programs under valgrind. With `--quick`, it only runs them on the shared library.
set -u
if [ $# -ne 2 ] && [ "$#${3:-}" != 3--valgrind ] && [ "$#${3:-}" != 3--quick ]; then
    echo "usage: run.sh PREFIX OUTDIR [--valgrind | --quick]" >&2
    exit 2
fi
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$2"
prefix=$(cd "$1" && pwd) || exit 2
out=$(cd "$2" && pwd) || exit 2
corpus=$here/../corpus
source=$here/../../bindings-c/src
cc=${CC:-cc}
cxx=${CXX:-c++}
warnings="-Wall -Wextra -pedantic -Werror"
programs="api decoder hiredis encoder request client cluster cluster_map cluster_router cluster_node raft raft_wire raft_ready sentinel sentinel_driver replication revision revision_cluster revision_layers sim trace saved_states misuse leaks corpus recordings"
failed=0

# Runs a command as the test of this name.
check() {
    local name=$1
    shift
    if "$@" >"$out/$name.log" 2>&1; then
        echo "PASS $name"
    else
        cat "$out/$name.log"
        echo "FAIL $name"
        failed=1
        return 1
    fi
}

skip() {
    echo "SKIP $1 $2"
}

have() {
    command -v "$1" >/dev/null 2>&1
}

# What a program is run with.
arguments() {
    case $1 in
    corpus) echo "${2:-} $corpus/resp/*.txt $corpus/cluster/*.txt $corpus/routing/*.txt $corpus/sentinel/*.txt" ;;
    sim) echo "$corpus/*/scenarios/${2:+[crest]01-}*.txt --broken $corpus/*/scenarios/broken/*.txt" ;;
    saved_states) echo "$here/../core/saved" ;;
    recordings)
        echo "$corpus/recordings/redis-7.0.commands" \
            "$corpus/recordings/redis-7.0.resp2 $corpus/recordings/redis-7.0.resp3"
        ;;
    esac
}

# Builds every program in one mode and runs it: `mode NAME COMPILER FLAGS LIBRARIES [RUNNER...]`.
mode() {
    local mode=$1 compiler=$2 flags=$3 libraries=$4 program quick=""
    shift 4
    # One mode has the splits into single bytes and all worlds. In a full sweep, only valgrind's is too slow for them.
    case $mode in
    c99) ;;
    valgrind) quick=--quick ;;
    *) [ -n "${QUORATE_FULL:-}" ] || quick=--quick ;;
    esac
    for program in $programs; do
        # The words of flags and arguments are meant to be split.
        # shellcheck disable=SC2046,SC2086
        if $compiler $flags $warnings -g "$here/$program.c" -o "$out/$program-$mode" $libraries -lm \
            >"$out/$program-$mode.log" 2>&1; then
            check "$program-$mode" "$@" "$out/$program-$mode" $(arguments "$program" "$quick")
        else
            check "$program-$mode" sh -c "cat '$out/$program-$mode.log'; exit 1"
        fi
    done
}

if [ $# -eq 3 ]; then
    # Flags and arguments are split into words, and the clone's own path may contain a space.
    here=${here#"$PWD"/} prefix=${prefix#"$PWD"/} corpus=${corpus#"$PWD"/}
    include=-I$prefix/include
    shared="-L$prefix/lib -lquorate -Wl,-rpath,$prefix/lib"
    if [ "$3" = --quick ]; then
        mode c99 "$cc" "-std=c99 $include" "$shared"
        exit $failed
    fi
    mode valgrind "$cc" "-std=c99 $include" "$shared" \
        valgrind --quiet "--suppressions=$here/valgrind.supp" --leak-check=full --show-leak-kinds=definite,indirect,possible \
        --errors-for-leak-kinds=definite,indirect,possible --error-exitcode=9
    # Valgrind does see leaks here: a program that leaks a decoder fails.
    printf '#include <quorate.h>\nint main(void) { return quorate_resp_decoder_new(0) == 0; }\n' >"$out/leak.c"
    check leak-check-can-fail bash -c "$cc -std=c99 $include '$out/leak.c' -o '$out/leak' $shared &&
        { valgrind --quiet --leak-check=full --error-exitcode=9 '$out/leak'; test \$? = 9; }"
    exit $failed
fi

# The boundary, and that its check can fail.
check boundary bash -c "bash '$here/boundary.sh' \$(find '$source' -name '*.rs')"
printf 'pub extern "C" fn quorate_bad() -> i32 {\n    let x = 1;\n    boundary::guard(|| x)\n}\n' >"$out/bad.rs"
check boundary-check-can-fail bash -c "! bash '$here/boundary.sh' '$out/bad.rs'"

# The header alone, as the first and only thing that is included.
echo '#include <quorate.h>' >"$out/header.c"
# shellcheck disable=SC2086
check header-c99 $cc -std=c99 $warnings -I"$prefix/include" -c "$out/header.c" -o "$out/header.o"
# shellcheck disable=SC2086
for page in "$prefix"/include/quorate/*.h; do
    name=$(basename "$page" .h)
    # Each page alone, and with all of them behind it.
    printf '#include <quorate/%s.h>\n#include <quorate.h>\n' "$name" >"$out/page.c"
    check "header-page-$name" bash -c "$cc -std=c99 $warnings -I'$prefix/include' -x c -c '$page' -o '$out/page.o' &&
        $cc -std=c99 $warnings -I'$prefix/include' -c '$out/page.c' -o '$out/page.o'"
done
# Copied alone into another project.
mkdir -p "$out/alone" && cp "$prefix/include/quorate.h" "$out/alone"
# shellcheck disable=SC2086
check header-single-file $cc -std=c99 $warnings -I"$out/alone" -c "$out/header.c" -o "$out/header.o"
check header-cxx17 $cxx -std=c++17 -x c++ $warnings -I"$prefix/include" -c "$out/header.c" -o "$out/header.o"

# The library: its name for the loader, and that nothing else is exported.
library=$prefix/lib/libquorate.so
if have readelf && have nm; then
    check soname bash -c "readelf -d '$library' | tee /dev/stderr | grep -q 'SONAME.*\[libquorate\.so\.0\.2\]'"
    check links bash -c "test -e '$prefix/lib/libquorate.so.0.2' && test \"\$(readlink -f '$library')\" = \
        \"\$(readlink -f '$prefix/lib/libquorate.so.0.2')\""
    check exports bash -c "nm -D --defined-only '$library' | awk '{print \$NF}' >'$out/exports'
        grep -q '^quorate_resp_decoder_poll\$' '$out/exports' && ! grep -v '^quorate_' '$out/exports'"
    # What the header declares is what the library exports, no more and no less.
    check header-is-exports bash -c "grep -o '\bquorate_[a-z0-9_]*(' '$prefix/include/quorate.h' | tr -d '(' | sort -u |
        diff - <(sort -u '$out/exports')"
else
    skip exports "needs nm and readelf"
fi

if have pkg-config; then
    export PKG_CONFIG_PATH=$prefix/lib/pkgconfig
    include=$(pkg-config --cflags quorate)
    shared="$(pkg-config --libs quorate) -Wl,-rpath,$prefix/lib"
    private=$(pkg-config --static --libs quorate | sed 's/-lquorate//')
    static="$prefix/lib/libquorate.a $private"
    check pkg-config-files bash -c "! ls '$prefix/lib/pkgconfig' | grep -v '[.]pc\$'"
    check pkg-config-version bash -c "test \"\$(pkg-config --modversion quorate)\" = \
        \"\$(sed -n 's/^#define QUORATE_VERSION \"\(.*\)\"/\1/p' '$prefix/include/quorate.h')\""

    mode c99 "$cc" "-std=c99 $include" "$shared"
    programs="client decoder encoder request cluster" mode client-only "$cc" "-std=c99 $include" \
        "$(pkg-config --libs quorate-client) -Wl,-rpath,$prefix/lib"
    check client-only-exports bash -c "nm -D --defined-only '$prefix/lib/libquorate-client.so' >'$out/client-exports' &&
        ! grep -E ' quorate_(sentinel|replication|raft|revision|sim|trace)_' '$out/client-exports'"
    # A static link is slow, so outside a full sweep it has one program of each subject.
    subjects="api client cluster_node raft sentinel replication revision sim trace"
    [ -n "${QUORATE_FULL:-}" ] && subjects=$programs
    programs=$subjects mode c99-static "$cc" "-std=c99 $include" "$static"
    # shellcheck disable=SC2086
    check wholly-static bash -c "$cc -std=c99 -static $include '$here/decoder.c' -o '$out/wholly-static' $static -lm && '$out/wholly-static'"
    check client-only-static bash -c "$cc -std=c99 -static $include '$here/decoder.c' -o '$out/client-only-static' \
        $(pkg-config --static --libs quorate-client) && '$out/client-only-static'"
    # Beside another library that brings Rust's runtime along.
    printf '#[unsafe(no_mangle)]\npub extern "C" fn other(n: i32) -> i32 { std::panic::catch_unwind(|| n + 1).unwrap_or(0) }\n' >"$out/other.rs"
    printf '#include <quorate.h>\nint other(int n);\nint main(void) { return other(0) != 1 || !quorate_version_number(); }\n' >"$out/beside.c"
    check beside-rust bash -c "rustc --edition 2024 --crate-type staticlib --out-dir '$out' '$out/other.rs' &&
        $cc -std=c99 $include '$out/beside.c' -o '$out/beside' $static '$out/libother.a' $private && '$out/beside'"
    mode cxx17 "$cxx" "-std=c++17 -x c++ $include" "-x none $shared"
    mode sanitized "$cc" "-std=c99 -fsanitize=address,undefined -fno-sanitize-recover=all $include" "$shared"
else
    skip pkg-config "is not installed"
fi

if have cmake; then
    check cmake bash -c "rm -rf '$out/cmake' && cmake -S '$here/cmake' -B '$out/cmake' -DCMAKE_PREFIX_PATH='$prefix' &&
        cmake --build '$out/cmake' && ctest --test-dir '$out/cmake' --output-on-failure"
else
    skip cmake "is not installed"
fi

exit $failed
