story_lib = static_library('story',
  'answers.cc', 'assumption_words.cc', 'cause_words.cc', 'command.cc', 'cycle.cc', 'dead_thread.cc', 'elements.cc',
  'event_story.cc', 'evidence.cc', 'excerpt.cc', 'markdown.cc', 'old_value.cc', 'outage.cc', 'machine_words.cc', 'pause_story.cc', 'phrases.cc',
  'possible_values.cc', 'story.cc', 'story_json.cc', 'tellers.cc', 'transaction.cc',
  'call_words.cc', 'follow_requests.cc', 'follow_values.cc', 'report_events.cc', 'report_json.cc', 'request_story.cc',
  'request_trace.cc',
  'damage.cc', 'fault_moments.cc', 'items.cc', 'race_table.cc', 'serial_story.cc', 'statement_source.cc',
  'statements.cc',
  'experiments.cc', 'fault_context.cc', 'passing_runs.cc', 'stack_story.cc', 'stack_words.cc', 'timeline_rows.cc',
  kwargs: tool_code, dependencies: [cause, words])
story = declare_dependency(link_with: story_lib, dependencies: [cause, words])
