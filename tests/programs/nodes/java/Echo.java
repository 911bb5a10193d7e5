/** Echo: answers every request with the value that it carried. */
final class Echo {
    public static void main(String[] args) {
        Node node = new Node();
        node.on("echo", request -> Node.body("echo_ok", "echo", request.body().get("echo")));
        node.run();
    }
}
