# Broadcast: flood with acknowledgement and retry.
#
# A value goes on to every neighbour but the one it came from, and again and again until that
# neighbour has acknowledged it. Lost messages and partitions can delay a value, but not lose it.
defmodule Broadcast do
  use GenServer

  @retry_millis 500

  # unacknowledged: msg_id => {neighbour, body}
  defstruct id: nil, neighbours: [], values: MapSet.new(), unacknowledged: %{}, last_msg_id: 0

  def main do
    {:ok, node} = GenServer.start_link(__MODULE__, nil)
    IO.stream(:stdio, :line) |> Enum.each(&GenServer.cast(node, :json_text.decode(&1)))
  end

  @impl true
  def init(_) do
    Process.send_after(self(), :retry, @retry_millis)
    {:ok, %Broadcast{}}
  end

  @impl true
  def handle_cast(%{"body" => body} = message, node), do: {:noreply, handle(body["type"], body, message, node)}

  @impl true
  def handle_info(:retry, node) do
    Process.send_after(self(), :retry, @retry_millis)
    for {_, {neighbour, body}} <- node.unacknowledged, do: send_to(node, neighbour, body)
    {:noreply, node}
  end

  defp handle("init", body, message, node) do
    reply(%{node | id: body["node_id"]}, message, %{type: "init_ok"})
  end

  defp handle("topology", body, message, node) do
    reply(%{node | neighbours: body["topology"][node.id]}, message, %{type: "topology_ok"})
  end

  defp handle("broadcast", body, message, node) do
    node |> reply(message, %{type: "broadcast_ok"}) |> learn(body["message"], message["src"])
  end

  defp handle("broadcast_ok", body, _message, node) do
    %{node | unacknowledged: Map.delete(node.unacknowledged, body["in_reply_to"])}
  end

  defp handle("read", _body, message, node) do
    reply(node, message, %{type: "read_ok", messages: MapSet.to_list(node.values)})
  end

  defp handle(_type, %{"in_reply_to" => _}, _message, node), do: node

  defp handle(type, _body, message, node) do
    reply(node, message, %{type: "error", code: 10, text: "this node knows no #{type}"})
  end

  defp learn(node, value, sender) do
    if value in node.values do
      node # it is already on its way
    else
      Enum.reduce(node.neighbours -- [sender], %{node | values: MapSet.put(node.values, value)}, &forward(&2, &1, value))
    end
  end

  defp forward(node, neighbour, value) do
    msg_id = node.last_msg_id + 1
    body = %{type: "broadcast", msg_id: msg_id, message: value}
    send_to(node, neighbour, body)
    %{node | last_msg_id: msg_id, unacknowledged: Map.put(node.unacknowledged, msg_id, {neighbour, body})}
  end

  defp reply(node, request, body) do
    send_to(node, request["src"], Map.put(body, :in_reply_to, request["body"]["msg_id"]))
    node
  end

  defp send_to(node, dest, body) do
    IO.puts(:json_text.encode(%{src: node.id, dest: dest, body: body}))
  end
end
