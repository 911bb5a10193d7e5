%% JSON of the messages between nodes: objects are maps, strings binaries. OTP has a module for it from 27 on.
-module(json_text).
-export([decode/1, encode/1]).

decode(Text) ->
    {Value, _Rest} = value(blank(Text)),
    Value.

value(<<${, Rest/binary>>) -> members(blank(Rest), #{});
value(<<$[, Rest/binary>>) -> elements(blank(Rest), []);
value(<<$", Rest/binary>>) -> string(Rest, <<>>);
value(<<"true", Rest/binary>>) -> {true, Rest};
value(<<"false", Rest/binary>>) -> {false, Rest};
value(<<"null", Rest/binary>>) -> {null, Rest};
value(Text) ->
    {match, [{0, Length}]} = re:run(Text, "^-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?", [{capture, first}]),
    <<Number:Length/binary, Rest/binary>> = Text,
    {number(Number), Rest}.

members(<<$}, Rest/binary>>, Object) -> {Object, Rest};
members(<<$,, Rest/binary>>, Object) -> members(blank(Rest), Object);
members(<<$", Rest/binary>>, Object) ->
    {Key, AfterKey} = string(Rest, <<>>),
    <<$:, AfterColon/binary>> = blank(AfterKey),
    {Value, AfterValue} = value(blank(AfterColon)),
    members(blank(AfterValue), Object#{Key => Value}).

elements(<<$], Rest/binary>>, Values) -> {lists:reverse(Values), Rest};
elements(<<$,, Rest/binary>>, Values) -> elements(blank(Rest), Values);
elements(Text, Values) ->
    {Value, Rest} = value(Text),
    elements(blank(Rest), [Value | Values]).

string(<<$", Rest/binary>>, Text) -> {Text, Rest};
string(<<"\\u", High:4/binary, "\\u", Low:4/binary, Rest/binary>>, Text) when High >= <<"D800">>, High < <<"DC00">>;
                                                                              High >= <<"d800">>, High < <<"dc00">> ->
    Pair = <<(binary_to_integer(High, 16)):16, (binary_to_integer(Low, 16)):16>>,
    string(Rest, <<Text/binary, (unicode:characters_to_binary(Pair, utf16))/binary>>);
string(<<"\\u", Code:4/binary, Rest/binary>>, Text) ->
    string(Rest, <<Text/binary, (binary_to_integer(Code, 16))/utf8>>);
string(<<$\\, Escaped, Rest/binary>>, Text) ->
    Character = case Escaped of $b -> $\b; $f -> $\f; $n -> $\n; $r -> $\r; $t -> $\t; _ -> Escaped end,
    string(Rest, <<Text/binary, Character>>);
string(<<Byte, Rest/binary>>, Text) -> string(Rest, <<Text/binary, Byte>>).

number(Text) ->
    try binary_to_integer(Text) catch error:badarg -> binary_to_float(Text) end.

blank(<<Byte, Rest/binary>>) when Byte =:= $\s; Byte =:= $\t; Byte =:= $\n; Byte =:= $\r -> blank(Rest);
blank(Text) -> Text.

encode(Object) when is_map(Object) ->
    Members = [[encode(Key), $:, encode(Value)] || {Key, Value} <- maps:to_list(Object)],
    [${, lists:join($,, Members), $}];
encode(Values) when is_list(Values) -> [$[, lists:join($,, [encode(Value) || Value <- Values]), $]];
encode(Number) when is_integer(Number) -> integer_to_binary(Number);
encode(Number) when is_float(Number) -> io_lib:format("~p", [Number]);
encode(Word) when Word =:= true; Word =:= false; Word =:= null -> atom_to_binary(Word);
encode(Key) when is_atom(Key) -> encode(atom_to_binary(Key));
encode(Text) when is_binary(Text) -> [$", [escape(Byte) || <<Byte>> <= Text], $"].

escape($") -> "\\\"";
escape($\\) -> "\\\\";
escape(Byte) when Byte < 32 -> io_lib:format("\\u~4.16.0b", [Byte]);
escape(Byte) -> Byte.
