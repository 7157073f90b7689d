/** The lines of a text in which a terminal or a CI runner would find something to obey. */
export function liveSequences(text: string): string[] {
  return text.split('\n').filter(line => {
    if (/(?!\t)[\p{Cc}\p{Bidi_Control}]/u.test(line)) return true;
    const visible = line.replaceAll(/\p{Cf}/gu, '');
    return (
      visible.trimStart().startsWith('::') || ['##[', '##vso[', '##teamcity['].some(start => visible.includes(start))
    );
  });
}
