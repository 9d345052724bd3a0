#!/usr/bin/env bash
# `tls.sh PROGRAM`: examples/client/poll.c speaks to a server whose certificate it trusts, under the name that is in it, and to no other.
# It also reaches that server through its Unix socket.
set -eu
folder=$(mktemp -d)
# A closed connection leaves the port in TIME_WAIT, so the system gives it to no other program before the server binds it.
port=$(python3 -c '
import socket
with socket.create_server(("127.0.0.1", 0)) as listener, socket.create_connection(listener.getsockname()):
    listener.accept()[0].close()
    print(listener.getsockname()[1])')
openssl req -x509 -newkey rsa:2048 -nodes -keyout "$folder/key" -out "$folder/certificate" -subj /CN=test -addext subjectAltName=IP:127.0.0.1
redis-server --port 0 --tls-port "$port" --bind 127.0.0.1 --save "" --dir "$folder" --tls-auth-clients no --unixsocket "$folder/socket" \
    --tls-cert-file "$folder/certificate" --tls-key-file "$folder/key" >"$folder/log" &
server=$!
trap 'kill $server; rm -rf "$folder"' EXIT
until grep -q "Ready to accept" "$folder/log"; do kill -0 $server; sleep 0.1; done

"$1" "rediss://127.0.0.1:$port" PING 2>&1 | grep "certificate refused"
export SSL_CERT_FILE=$folder/certificate
test "$("$1" "rediss://127.0.0.1:$port" APPEND k "$(printf '%0100000d' 0)")" = 100000
"$1" "rediss://127.0.0.1:$port" GET k | grep -c '^"0000'
# The same address, written so that it is taken for a name.
"$1" "rediss://127.1:$port" PING 2>&1 | grep -i "hostname mismatch"
"$1" "rediss://127.1:$port?tls_name=127.0.0.1" PING | grep PONG
test "$("$1" "unix://$folder/socket" STRLEN k)" = 100000
"$1" "unix://$folder/$(printf '%0200d' 0)" PING 2>&1 | grep "too long"
