foreach library : ['CommonJs', 'EsModule', 'Go', 'Java', 'Python', 'Rust']
  test('library_' + library.to_lower(), as_user, args: ['python3', files('library_conformance_test.py'), library],
    env: runs_env, depends: gyre, suite: library == 'Python' ? 'runs' : ['runs', 'languages'], timeout: 900)
endforeach
