# Publishes the manual. In the repository's settings, set the source of Pages to "GitHub Actions".
name: site
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions:
  contents: read
concurrency: site
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - name: Check and build on Debian 12
        env:
          GYRE_SOURCE_URL: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.sha }}
        run: |
          docker run --rm --env GYRE_SOURCE_URL --volume "$PWD:/source" --workdir /source debian:12 sh -ec '
            apt-get update
            tools/install-packages mkdocs mkdocs-material
            python3 tests/hygiene/site/site_test.py
            mkdocs build --config-file docs/site/mkdocs.yml'
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/site
  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      id-token: write
      pages: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v5
