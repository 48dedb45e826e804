-- Turns a guide into a page of the site that bin/site builds.

function Link(link)
  if link.target:find('^%a+:') or link.target:find('^#') then
    return link
  end
  if not link.target:find('%.md') or link.target:find('/src/') then
    -- The site has no source files, so it names their path in the project.
    local path = link.target:gsub('%.%./', '')
    return { pandoc.Span(link.content), pandoc.Str(' ('), pandoc.Code(path), pandoc.Str(')') }
  end
  link.target = link.target:gsub('README%.md', 'index.md'):gsub('%.md', '.html')
  return link
end

-- Lets long calls wrap after a bracket or before a dot.
local function wrappable(code)
  local html = code.text:gsub('&', '&amp;'):gsub('<', '&lt;'):gsub('(%()([^)])', '%1<wbr>%2'):gsub('%.%a', '<wbr>%0')
  return pandoc.RawInline('html', '<code>' .. html .. '</code>')
end

-- A table that is still too wide scrolls by itself, not with the page.
function Table(wide)
  return pandoc.Div(pandoc.walk_block(wide, { Code = wrappable }), { class = 'table' })
end

function Pandoc(page)
  page.meta.pagetitle = pandoc.utils.stringify(page.blocks[1])
  return page
end
