#!/bin/sh
# Makes an image from a package of conda-forge. Needs micromamba.
#
#     bench/conda-image.sh TAG PACKAGE=VERSION LAST_LINE_OF_DOCKERFILE
set -eu

# The programs are installed under the same path as in the image, because they know where they are.
prefix=/opt/ordeal-conda
micromamba create --quiet --yes --prefix $prefix --channel conda-forge "$2"
printf '%s\n' 'FROM debian:bookworm-slim' "COPY . $prefix" "ENV PATH=$prefix/bin:\$PATH" "$3" | docker build --quiet --tag "$1" --file - $prefix
rm -r $prefix
