#!/usr/bin/env bash
# Runs the C library against the redis-server at 127.0.0.1:$QUORATE_REDIS_PORT: `run.sh PREFIX OUTDIR`, with the install tree at
# PREFIX. A line a test: `PASS name`, `FAIL name` after its output, `SKIP name reason`.
set -u
if [ $# -ne 2 ]; then
    echo "usage: run.sh PREFIX OUTDIR" >&2
    exit 2
fi
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$2"
prefix=$(cd "$1" && pwd) || exit 2
out=$(cd "$2" && pwd) || exit 2
export PKG_CONFIG_PATH=$prefix/lib/pkgconfig
failed=0
arguments=

# Compiles a program here and runs it with what is in `arguments`: `run NAME PROGRAM COMPILER...`.
run() {
    local name=$1 program=$2 log=$out/$1.log
    shift 2
    if "$@" "$here/$program.c" -o "$out/$name" $libraries >"$log" 2>&1 && ${under:+bash "$under"} "$out/$name" $arguments >"$log" 2>&1; then
        echo "PASS $name"
    else
        cat "$log"
        echo "FAIL $name"
        failed=1
    fi
}

if [ -z "${QUORATE_REDIS_PORT:-}" ]; then
    echo "SKIP live-c QUORATE_REDIS_PORT is not set"
    exit 0
fi
flags="-std=c99 -Wall -Wextra -pedantic -Werror -g $(pkg-config --cflags quorate)"
# The words of the flags are meant to be split.
# shellcheck disable=SC2086
{
    libraries="$prefix/lib/libquorate.a $(pkg-config --static --libs quorate | sed 's/-lquorate//')"
    run live-c live ${CC:-cc} $flags
    libraries="$(pkg-config --libs quorate) -Wl,-rpath,$prefix/lib"
    sanitize="-fsanitize=address,undefined -fno-sanitize-recover=all"
    run live-c-sanitized live ${CC:-cc} $flags $sanitize
    run live-c-cluster cluster ${CC:-cc} $flags $sanitize
    arguments=$here/../stories/client.txt
    run live-c-stories stories ${CC:-cc} $flags $sanitize
    # The drivers as programs.
    arguments="redis://127.0.0.1:$QUORATE_REDIS_PORT ECHO hello"
    run live-c-poll ../../../examples/client/poll ${CC:-cc} $flags $sanitize
    run live-c-poll-idle idle ${CC:-cc} $flags
    if pkg-config --exists openssl; then
        under=$here/tls.sh libraries="$libraries $(pkg-config --libs openssl)" run live-c-tls ../../../examples/client/poll ${CC:-cc} $flags -DWITH_TLS $sanitize
    else
        echo "SKIP live-c-tls needs OpenSSL"
    fi
    if pkg-config --exists libuv; then
        libraries="$libraries $(pkg-config --libs libuv)"
        run live-c-uv ../../../examples/client/uv ${CC:-cc} $flags -D_GNU_SOURCE $sanitize
        run live-c-uv-idle idle ${CC:-cc} $flags -D_GNU_SOURCE -DWITH_LIBUV
    else
        echo "SKIP live-c-uv needs libuv"
    fi
}
exit $failed
