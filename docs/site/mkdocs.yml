# The manual as a web site. See "The site" in docs/internals/packaging.md.
site_name: gyre
site_description: A deterministic simulator for unmodified Linux programs
docs_dir: ..
site_dir: ../../build/site
strict: true
hooks: [hooks.py]
theme:
  name: material  # Debian 12's copy of the theme readthedocs lacks its scripts.
  font: false  # It would come from another host.
  custom_dir: theme
markdown_extensions:
  - toc: {permalink: true}
extra:
  # Links to source files start with this address. The default is the local checkout.
  source_url: !ENV [GYRE_SOURCE_URL, '']
