#!/bin/sh
# Makes this folder a Git repository in which the store has a past, for `ordeal bisect`. It does not change store.py.
set -eu
cd "$(dirname "$0")"
if [ -e .git ]; then
  echo "$PWD is a Git repository already; follow the tutorial in a new folder" >&2
  exit 1
fi

commit() {
  git -c user.name=tutorial -c user.email=tutorial@example.com commit --quiet --no-gpg-sign --no-verify --message "$1"
}

git init --quiet
git add Dockerfile .dockerignore compose.yaml
correct=$(sed '/no peer responded/{n;s/return .*/raise/;}' store.py | git hash-object -w --stdin)
git update-index --add --cacheinfo "100644,$correct,store.py"
commit 'Add the store'
git tag --no-sign v1

git add store.py
commit 'Keep reads available'

printf '%s\n' .ordeal/ node_modules/ >>.gitignore
git add .gitignore
commit 'Ignore results and packages'
