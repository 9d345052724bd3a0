-- Sends PING through LuaJIT's FFI and returns the reply's text. The caller owns the socket.
local header, library, url, send, receive = ...
local ffi = require("ffi")
ffi.cdef(header)
local lib = ffi.load(library)

local function check(status)
  assert(status == lib.QUORATE_OK, ffi.string(lib.quorate_status_str(status)))
end

-- Older versions of LuaJIT do not convert a negative number directly to uint64_t.
assert(ffi.cast("uint64_t", ffi.cast("int64_t", lib.QUORATE_RESP_NO_LIMIT)) == 0xffffffffffffffffULL)

local handle, output = ffi.new("quorate_client *[1]"), ffi.new("quorate_client_output")
check(lib.quorate_client_new(url, handle, nil, 0))
local client, link = handle[0], nil
check(lib.quorate_client_submit(client, ffi.new("quorate_bytes", "PING", 4), 1, 0, nil))
repeat
  if lib.quorate_client_poll(client, output) == lib.QUORATE_NOTHING then
    local data = receive(65536)
    assert(#data > 0)
    check(lib.quorate_client_received(client, link, data, #data, 0))
  elseif output.kind == lib.QUORATE_CLIENT_CONNECT then
    link = output.as.connect.link
    check(lib.quorate_client_connected(client, link, 0))
  elseif output.kind == lib.QUORATE_CLIENT_SEND then
    send(ffi.string(output.as.send.wire.data, output.as.send.wire.len))
  else
    assert(output.kind == lib.QUORATE_CLIENT_DONE)
  end
until output.kind == lib.QUORATE_CLIENT_DONE

local reply, text = output.as.done.reply, ffi.new("char[256]")
lib.quorate_resp_value_text(reply.decoder, reply.value, text, 256)
lib.quorate_client_free(client)
return ffi.string(text)
