words_lib = static_library('words',
  'advice.cc', 'anomaly.cc', 'answers.cc', 'commands.cc', 'counters.cc', 'etcd_calls.cc', 'event_words.cc', 'facts.cc',
  'finding_sentences.cc', 'findings.cc', 'layout.cc', 'linearizable.cc', 'locks.cc', 'logs.cc', 'marked_text.cc',
  'missed.cc', 'queues.cc', 'sentence.cc', 'serial.cc', 'sets.cc', 'snapshots.cc', 'steps.cc', 'success.cc', 'template.cc',
  'transactions.cc', 'user_checks.cc', 'verdict.cc',
  kwargs: cold_code, dependencies: [checkers, sim, tools_base])
words = declare_dependency(link_with: words_lib, dependencies: [checkers, sim, tools_base])
