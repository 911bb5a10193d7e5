story_lib = static_library('story',
  'answers.cc', 'body_scan.cc', 'cause_story.cc', 'cause_words.cc', 'chains.cc', 'command.cc', 'command_requests.cc', 'cycle.cc', 'dead_thread.cc', 'elements.cc', 'evidence.cc',
  'excerpt.cc', 'journal_index.cc', 'markdown.cc', 'node_log.cc', 'old_value.cc', 'pause_story.cc', 'phrases.cc', 'possible_values.cc', 'story.cc', 'story_json.cc', 'tellers.cc',
  'traffic.cc', 'transaction.cc',
  include_directories: root, dependencies: [cause])
story = declare_dependency(link_with: story_lib, dependencies: [cause])
