// Broadcast: flood with acknowledgement and retry.
//
// A value goes on to every neighbour but the one it came from, and again and again until that
// neighbour has acknowledged it. Lost messages and partitions can delay a value, but not lose it.
using System.Text.Json.Nodes;

var retryInterval = TimeSpan.FromMilliseconds(500);
var gate = new object(); // guards all below, and stdout
var id = "";
var neighbours = Array.Empty<string>();
var values = new HashSet<long>();
var unacknowledged = new SortedDictionary<long, (string Neighbour, long Value)>(); // by msg_id
var lastMsgId = 0L;

_ = RetryForever();
while (await Console.In.ReadLineAsync() is { } line) {
    lock (gate) Handle(JsonNode.Parse(line)!);
}

async Task RetryForever() {
    using var timer = new PeriodicTimer(retryInterval);
    while (await timer.WaitForNextTickAsync()) {
        lock (gate) {
            foreach (var (msgId, forward) in unacknowledged) Send(forward.Neighbour, Forward(msgId, forward.Value));
        }
    }
}

void Handle(JsonNode message) {
    var body = message["body"]!;
    switch ((string)body["type"]!) {
        case "init":
            id = (string)body["node_id"]!;
            Reply(message, new() { ["type"] = "init_ok" });
            break;
        case "topology":
            neighbours = body["topology"]![id]!.AsArray().Select(name => (string)name!).ToArray();
            Reply(message, new() { ["type"] = "topology_ok" });
            break;
        case "broadcast":
            Reply(message, new() { ["type"] = "broadcast_ok" });
            Learn((long)body["message"]!, (string)message["src"]!);
            break;
        case "broadcast_ok":
            unacknowledged.Remove((long)body["in_reply_to"]!);
            break;
        case "read":
            var known = new JsonArray(values.Select(value => (JsonNode)value).ToArray());
            Reply(message, new() { ["type"] = "read_ok", ["messages"] = known });
            break;
        case var type when body["in_reply_to"] is null:
            Reply(message, new() { ["type"] = "error", ["code"] = 10, ["text"] = $"this node knows no {type}" });
            break;
    }
}

void Learn(long value, string sender) {
    if (!values.Add(value)) return; // It is already on its way.
    foreach (var neighbour in neighbours.Where(neighbour => neighbour != sender)) {
        unacknowledged[++lastMsgId] = (neighbour, value);
        Send(neighbour, Forward(lastMsgId, value));
    }
}

JsonObject Forward(long msgId, long value) => new() { ["type"] = "broadcast", ["msg_id"] = msgId, ["message"] = value };

void Reply(JsonNode request, JsonObject body) {
    body["in_reply_to"] = (long)request["body"]!["msg_id"]!;
    Send((string)request["src"]!, body);
}

void Send(string dest, JsonObject body) =>
    Console.WriteLine(new JsonObject { ["src"] = id, ["dest"] = dest, ["body"] = body }.ToJsonString());
