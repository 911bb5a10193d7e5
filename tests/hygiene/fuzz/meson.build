hostile_test = executable('hostile_test', 'hostile_test.cc', 'sample_histories.cc',
  kwargs: hot_test_code, dependencies: [workloads, words, test_histories, doctest])
test('hostile', hostile_test, suite: 'long', timeout: 600)

# Built by `run` alone, in a directory of its own.
if get_option('fuzz')
  executable('fuzz', 'fuzz.cc', 'made_history.cc', 'sample_histories.cc', 'tool_readers.cc', '../../unit/wire/sample_conversations.cc',
    kwargs: hot_test_code, dependencies: [compose, pack, wire, workloads, words, test_histories], link_args: '-fsanitize=fuzzer')
endif
