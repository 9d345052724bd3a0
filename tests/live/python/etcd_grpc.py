"""etcd's gRPC API through grpcio, with messages as field numbers and bytes, so that no schema of ours is involved."""

import queue

import grpc
from sentinels import PATIENCE

SERVICES = {"Lock": "v3lockpb", "Election": "v3electionpb"}


def varint(number):
    number &= (1 << 64) - 1
    digits = [number >> shift & 127 for shift in range(0, max(number.bit_length(), 1), 7)]
    return bytes([digit | 128 for digit in digits[:-1]] + digits[-1:])


def encode(message):
    """Encodes a dict by field number. A list is a repeated field, and bytes are a message that is already encoded."""
    if isinstance(message, bytes):
        return message
    parts = []
    for number, values in message.items():
        for value in values if isinstance(values, list) else [values]:
            if isinstance(value, int):
                parts += [varint(number << 3), varint(value)]
            else:
                data = value.encode() if isinstance(value, str) else encode(value)
                parts += [varint(number << 3 | 2), varint(len(data)), data]
    return b"".join(parts)


def decode(data):
    """Returns the values of each field number. Nested messages stay bytes."""
    fields, position = {}, 0

    def read_varint():
        nonlocal position
        number = shift = 0
        while True:
            byte, position = data[position], position + 1
            number, shift = number | (byte & 127) << shift, shift + 7
            if byte < 128:
                return number

    while position < len(data):
        key, value = read_varint(), read_varint()
        if key & 7 == 2:
            value, position = data[position : position + value], position + value
        fields.setdefault(key >> 3, []).append(value)
    return fields


def comparable(data):
    """Decodes a response, and reduces its header to the revision."""
    fields = decode(data)
    return {**fields, 1: [decode(header).get(3) for header in fields.get(1, [])]}


class Connection:
    def __init__(self, port, *options):
        limits = [("grpc.max_receive_message_length", -1), ("grpc.enable_http_proxy", 0), ("grpc.use_local_subchannel_pool", 1)]
        self.channel = grpc.insecure_channel(f"127.0.0.1:{port}", list(dict([*limits, *options]).items()))
        self.metadata = {}

    def close(self):
        self.channel.close()

    def call(self, method, message=b"", timeout=PATIENCE, **options):
        """Returns the comparable response, or the code's name and the text of an error."""
        call = self.channel.unary_unary(path_of(method))
        try:
            return comparable(call(encode(message), timeout, tuple(self.metadata.items()), **options))
        except grpc.RpcError as error:
            return error.code().name, error.details()

    def stream(self, method):
        return Stream(self.channel.stream_stream(path_of(method)), tuple(self.metadata.items()))


class Stream:
    def __init__(self, open_stream, metadata):
        self.requests = queue.Queue()
        self.responses = open_stream(iter(self.requests.get, None), PATIENCE, metadata)

    def send(self, message):
        self.requests.put(encode(message))

    def end_requests(self):
        self.requests.put(None)

    def next(self):
        """Returns the next comparable response, or the stream's status once it has ended."""
        try:
            return comparable(next(self.responses))
        except (StopIteration, grpc.RpcError):
            return self.responses.code().name, self.responses.details()

    def ask(self, message):
        self.send(message)
        return self.next()

    def close(self):
        self.responses.cancel()
        self.end_requests()


def path_of(method):
    return f"/{SERVICES.get(method.split('/')[0], 'etcdserverpb')}.{method}"
