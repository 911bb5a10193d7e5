%% Broadcast: flood with acknowledgement and retry.
%%
%% A value goes on to every neighbour but the one it came from, and again and again until that
%% neighbour has acknowledged it. Lost messages and partitions can delay a value, but not lose it.
-module(broadcast).
-behaviour(gen_server).
-export([main/0, init/1, handle_call/3, handle_cast/2, handle_info/2]).

-define(RETRY_MILLIS, 500).

%% unacknowledged: msg_id => {neighbour, body}
-record(state, {id, neighbours = [], values = #{}, unacknowledged = #{}, last_msg_id = 0}).

main() ->
    ok = io:setopts([binary, {encoding, latin1}]), % bytes, as they are
    {ok, Node} = gen_server:start_link(?MODULE, [], []),
    read_lines(Node).

read_lines(Node) ->
    case io:get_line("") of
        eof -> halt();
        Line ->
            gen_server:cast(Node, json_text:decode(Line)),
            read_lines(Node)
    end.

init([]) ->
    {ok, _} = timer:send_interval(?RETRY_MILLIS, retry),
    {ok, #state{}}.

handle_call(_Request, _From, State) -> {noreply, State}.

handle_cast(#{<<"body">> := #{<<"type">> := Type} = Body} = Message, State) -> {noreply, handle(Type, Body, Message, State)}.

handle_info(retry, #state{unacknowledged = Unacknowledged} = State) ->
    [send(Neighbour, Body, State) || {Neighbour, Body} <- maps:values(Unacknowledged)],
    {noreply, State}.

handle(<<"init">>, #{<<"node_id">> := Id}, Message, State) ->
    reply(Message, #{type => <<"init_ok">>}, State#state{id = Id});
handle(<<"topology">>, #{<<"topology">> := Topology}, Message, #state{id = Id} = State) ->
    reply(Message, #{type => <<"topology_ok">>}, State#state{neighbours = maps:get(Id, Topology)});
handle(<<"broadcast">>, #{<<"message">> := Value}, #{<<"src">> := Sender} = Message, State) ->
    learn(Value, Sender, reply(Message, #{type => <<"broadcast_ok">>}, State));
handle(<<"broadcast_ok">>, #{<<"in_reply_to">> := MsgId}, _Message, #state{unacknowledged = Unacknowledged} = State) ->
    State#state{unacknowledged = maps:remove(MsgId, Unacknowledged)};
handle(<<"read">>, _Body, Message, #state{values = Values} = State) ->
    reply(Message, #{type => <<"read_ok">>, messages => maps:keys(Values)}, State);
handle(_Type, #{<<"in_reply_to">> := _}, _Message, State) -> State;
handle(Type, _Body, Message, State) ->
    reply(Message, #{type => <<"error">>, code => 10, text => <<"this node knows no ", Type/binary>>}, State).

%% A value that is known is on its way already.
learn(Value, _Sender, #state{values = Values} = State) when is_map_key(Value, Values) -> State;
learn(Value, Sender, #state{values = Values, neighbours = Neighbours} = State) ->
    lists:foldl(fun(Neighbour, Before) -> forward(Value, Neighbour, Before) end,
                State#state{values = Values#{Value => true}}, lists:delete(Sender, Neighbours)).

forward(Value, Neighbour, #state{last_msg_id = Last, unacknowledged = Unacknowledged} = State) ->
    MsgId = Last + 1,
    Body = #{type => <<"broadcast">>, msg_id => MsgId, message => Value},
    send(Neighbour, Body, State),
    State#state{last_msg_id = MsgId, unacknowledged = Unacknowledged#{MsgId => {Neighbour, Body}}}.

reply(#{<<"src">> := Client, <<"body">> := #{<<"msg_id">> := MsgId}}, Body, State) ->
    send(Client, Body#{in_reply_to => MsgId}, State),
    State.

send(Dest, Body, #state{id = Id}) ->
    io:put_chars([json_text:encode(#{src => Id, dest => Dest, body => Body}), $\n]).
